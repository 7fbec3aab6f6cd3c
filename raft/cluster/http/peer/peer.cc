#include "raft/cluster/http/peer/peer.h"

#include <utility>

#include "raft/base/check.h"

namespace raft::http {

Peer::Peer(PeerContext& context, NodeId id, const Address& address,
           std::shared_ptr<Outbox> outbox)
    : context_(context),
      id_(id),
      outbox_(std::move(outbox)),
      messages_(
          context, StreamKind::kMessages,
          [this] { return outbox_->Take(Waiting::kQuick); },
          [this] { StreamLost(); }),
      appends_(
          context, StreamKind::kAppends,
          [this] { return NextOnAppendStream(); }, [this] { StreamLost(); }),
      quick_posts_(
          context, id, address,
          [this]() -> std::optional<Message> {
            if (messages_.attached()) return std::nullopt;
            return outbox_->Take(Waiting::kQuick);
          },
          [this] {
            if (!messages_.attached()) outbox_->Clear(Waiting::kQuick);
          }),
      large_posts_(
          context, id, address, [this] { return NextLargeToPost(); },
          [this] {
            if (appends_.attached()) return;
            outbox_->Clear(Waiting::kProposals);
            outbox_->Clear(Waiting::kAppends);
          }),
      snapshot_posts_(
          context, id, address,
          [this] { return outbox_->Take(Waiting::kSnapshots); }, [] {}),
      heard_messages_(context, id, StreamKind::kMessages, address),
      heard_appends_(context, id, StreamKind::kAppends, address),
      prober_(context, address) {
  RAFT_CHECK(outbox_ != nullptr && id != context.options.own.node,
             "invalid peer {} for node {}", IdText(id),
             IdText(context.options.own.node));
  WatchSilence();
}

uint64_t Peer::ReceivedBytes() const {
  return heard_messages_.heard_bytes() + heard_appends_.heard_bytes() +
         posted_bytes_;
}

// Writes to a dead connection succeed until its buffer is full, so only the
// peer's silence shows that it no longer reads. A live peer dials again.
void Peer::WatchSilence() {
  const Milliseconds limit = context_.options.times.progress;
  if (std::exchange(watched_bytes_, ReceivedBytes()) != ReceivedBytes())
    NoteActivity();
  if (silent_for_ >= limit) {
    messages_.Detach();
    appends_.Detach();
  }
  silent_for_ += LookIntervalFor(limit);
  silence_.Set(LookIntervalFor(limit), [this] { WatchSilence(); });
}

void Peer::Wake() {
  const Outbox::Dropped dropped = outbox_->Look();
  if (dropped.any) context_.receiver.Unreachable(id_);
  if (dropped.snapshot) context_.receiver.SnapshotEnded(id_, false);
  appends_.Wake();
  messages_.Wake();
  quick_posts_.Wake();
  large_posts_.Wake();
  snapshot_posts_.Wake();
}

void Peer::Attach(StreamKind kind, std::unique_ptr<OpenAnswer> answer,
                  bool checked) {
  NoteActivity();
  (kind == StreamKind::kAppends ? appends_ : messages_)
      .Attach(std::move(answer), checked);
}

PeerStatus Peer::Status() const {
  return {.id = id_,
          .hears_us = messages_.attached() && appends_.attached(),
          .heard = heard_messages_.hears() && heard_appends_.hears(),
          .round_trip = prober_.round_trip(),
          .round_trips = prober_.round_trips(),
          .sent_bytes = messages_.sent_bytes() + appends_.sent_bytes() +
                        quick_posts_.sent_bytes() + large_posts_.sent_bytes() +
                        snapshot_posts_.sent_bytes(),
          .received_bytes = ReceivedBytes(),
          .rejection = heard_messages_.rejection()};
}

// A proposal must not overtake one that was posted before the stream came.
std::optional<Message> Peer::NextOnAppendStream() {
  if (posts_proposal_) return outbox_->Take(Waiting::kAppends);
  // After a change of leader, either kind may have a backlog that is outdated.
  std::swap(turn_, next_turn_);
  if (auto message = outbox_->Take(turn_)) return message;
  return outbox_->Take(next_turn_);
}

// Called whenever the previous post has ended.
std::optional<Message> Peer::NextLargeToPost() {
  if (std::exchange(posts_proposal_, false)) appends_.Wake();
  if (appends_.attached()) return std::nullopt;
  std::optional<Message> proposal = outbox_->Take(Waiting::kProposals);
  posts_proposal_ = proposal.has_value();
  return proposal ? std::move(proposal) : outbox_->Take(Waiting::kAppends);
}

void Peer::StreamLost() {
  context_.receiver.Unreachable(id_);
  Wake();
}

}  // namespace raft::http

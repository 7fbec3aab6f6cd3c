#include "harness/backends/server/checks/message_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "raft/describe/describe.h"
#include "raft/transport/node_messages.h"
#include "raft/wire/encoded_size.h"

namespace harness::server_sim {
namespace {

using raft::MessageType;

uint64_t HashOfHead(NodeId to, const raft::Message& message) {
  raft::Fingerprint hash;
  for (const uint64_t word :
       {to, message.from, static_cast<uint64_t>(message.type), message.term,
        message.index, message.commit})
    hash.Add(word);
  hash.AddBytes(message.context.view());
  return hash.Get();
}

// A copy would keep the member's payloads alive, also after their loss.
raft::Message WithOwnPayloads(raft::Message message) {
  message.context = raft::Payload(message.context.view());
  raft::EntryList entries;
  for (raft::Entry entry : message.entries) {
    entry.data = raft::Payload(entry.data.view());
    entries.push_back(std::move(entry));
  }
  message.entries = std::move(entries);
  if (message.snapshot == nullptr) return message;
  raft::Snapshot snapshot = *message.snapshot;
  snapshot.data = raft::Payload(snapshot.data.view());
  message.snapshot = std::make_shared<const raft::Snapshot>(snapshot);
  return message;
}

}  // namespace

class MessageChecks::Tap final : public raft::PeerTransport, raft::Receiver {
 public:
  Tap(MessageChecks& checks, NodeId id, raft::PeerTransport& inner,
      causes::ProcessObserver& observer)
      : checks_(checks), id_(id), inner_(inner), observer_(observer) {}
  // A process that has ended reports nothing.
  ~Tap() override {
    for (auto& [ends, channel] : checks_.channels_) {
      if (ends.first != id_) continue;
      channel = {};
      channel.reported = checks_.sent_;
    }
  }

  raft::Result<void> Start(raft::Receiver& receiver) override {
    node_ = &receiver;
    return inner_.Start(*this);
  }
  void Send(raft::Message&& message) override {
    // Digests keep every link in use, which hides a message that is stuck.
    if (raft::DigestIn(message) && checks_.run_.settings.digests == 0) return;
    checks_.OnSend(id_, message);
    Observe([&] { observer_.Sent(message); });
    inner_.Send(std::move(message));
  }
  raft::Result<void> SetMember(NodeId id, std::string_view address) override {
    checks_.channels_[{id_, id}].is_member = true;
    checks_.channels_[{id_, id}].was_removed = false;
    checks_.run_.NoteLink(id_, id, causes::PeerFact::kLinkHasFault);
    return inner_.SetMember(id, address);
  }
  void RemoveMember(NodeId id) override {
    checks_.channels_[{id_, id}].is_member = false;
    checks_.channels_[{id_, id}].was_removed = true;
    inner_.RemoveMember(id);
  }
  void Stop() override { inner_.Stop(); }
  std::optional<uint64_t> CarryIdentity(raft::IdentityGate& gate) override {
    return inner_.CarryIdentity(gate);
  }
  raft::TransportLimits limits() const override { return inner_.limits(); }
  std::optional<uint64_t> BulkBytesFrom(NodeId id) const override {
    return inner_.BulkBytesFrom(id);
  }
  bool CanDial(NodeId id) const override { return inner_.CanDial(id); }

 private:
  template <typename Call>
  void Observe(const Call& call) {
    const HeapOwner harness;
    checks_.run_.facts();
    call();
  }

  raft::Result<void> Deliver(raft::Message&& message) override {
    Observe([&] { observer_.Delivered(message); });
    Channel* const channel = checks_.OnDeliver(id_, message);
    const bool is_snapshot = message.type == MessageType::kSnap;
    raft::Result<void> taken = node_->Deliver(std::move(message));
    if (taken && is_snapshot && channel != nullptr) ++channel->taken_snapshots;
    return taken;
  }
  void Unreachable(NodeId id) override {
    checks_.OnUnreachable(id_, id);
    node_->Unreachable(id);
  }
  void SnapshotEnded(NodeId id, bool arrived) override {
    checks_.OnSnapshotEnded(id_, id, arrived);
    if (!arrived) Observe([&] { observer_.SnapshotWasLost(id); });
    node_->SnapshotEnded(id, arrived);
  }
  void Removed() override { node_->Removed(); }

  MessageChecks& checks_;
  const NodeId id_;
  raft::PeerTransport& inner_;
  causes::ProcessObserver& observer_;
  raft::Receiver* node_ = nullptr;
};

std::unique_ptr<raft::PeerTransport> MessageChecks::Watch(
    NodeId id, raft::PeerTransport& inner, causes::ProcessObserver& observer) {
  return std::make_unique<Tap>(*this, id, inner, observer);
}

MessageChecks::Lane MessageChecks::LaneOf(const raft::Message& message) {
  if (message.type == MessageType::kProp) return Lane::kProposals;
  if (message.type == MessageType::kApp) return Lane::kAppends;
  return message.type == MessageType::kSnap ? Lane::kSnapshots : Lane::kSmall;
}

void MessageChecks::OnSend(NodeId from, const raft::Message& message) {
  const HeapOwner harness;
  Channel& channel = channels_[{from, message.to}];
  undelivered_.emplace(
      HashOfHead(message.to, message),
      Sent{run_.settings.is_soak() ? WithOwnPayloads(message) : message, from,
           &channel, ++sent_, run_.now()});
  CheckSize(from, message);
  if (LimitsOutbox()) {
    Backlog& backlog = channel.backlogs[LaneOf(message)];
    ++backlog.messages;
    backlog.bytes += raft::wire::EncodedSize(message);
  }
  if (!channel.is_member) channel.reported = sent_;
  if (message.type != MessageType::kPreVote &&
      message.type != MessageType::kPreVoteResp) {
    highest_term_ = std::max(highest_term_, message.term);
  }
  if (message.type == MessageType::kHeartbeat)
    last_heartbeat_[from] = run_.now();
  if (message.type != MessageType::kSnap) return;
  ++channel.open_snapshots;
  const std::optional<raft::SnapshotChunk> chunk = raft::ChunkIn(message);
  // A malformed chunk has no snapshot either.
  if (chunk ? chunk->offset != 0 : message.snapshot == nullptr) return;
  ++snapshots_to_[message.to];
  run_.events.Reach(Milestone::kSnapshotSent);
  run_.Note(Timeline::Kind::kSnapshot, message.to,
            "Member {} begins to send member {} a snapshot at index {}.", from,
            message.to, chunk ? chunk->id.end.index : message.snapshot->index);
}

// A Node builds no message that its transport cannot carry.
void MessageChecks::CheckSize(NodeId from, const raft::Message& message) {
  const bool is_snapshot = message.type == MessageType::kSnap;
  const uint64_t limit = is_snapshot ? run_.settings.snapshot_post_bytes
                                     : run_.settings.frame_bytes;
  if (limit == 0) return;
  const uint64_t bytes = raft::wire::EncodedSize(message);
  // An append has at most a quarter of the limit, and a chunk half.
  if (is_snapshot && raft::ChunkIn(message) && bytes > limit / 2) {
    run_.events.Reach(Milestone::kChunkFilledPost);
  } else if (message.entries.size() > 1 && bytes > limit / 5) {
    run_.events.Reach(Milestone::kAppendFilledFrame);
  }
  if (bytes <= limit) return;
  run_.events.Violate(node_sim::kResourcesAreBounded, "message_bytes",
                      "member {} gave its transport a {} of {} bytes; the "
                      "limit is {}",
                      from, raft::Name(message.type), bytes, limit);
}

bool MessageChecks::Overflows(const Backlog& backlog) const {
  const Settings& settings = run_.settings;
  return (settings.outbox_messages != 0 &&
          backlog.messages > settings.outbox_messages) ||
         (settings.outbox_bytes != 0 && backlog.messages > 1 &&
          backlog.bytes > settings.outbox_bytes);
}

void MessageChecks::OnUnreachable(NodeId from, NodeId to) {
  const HeapOwner harness;
  Channel& channel = channels_[{from, to}];
  channel.reported = sent_;
  // The backlogs cannot prove that there was room, because they forget the
  // messages that still wait after a report.
  run_.NoteLink(from, to, causes::PeerFact::kOutboxIsSmall, LimitsOutbox());
  run_.NoteLink(from, to, causes::PeerFact::kLinkIsBusy, LimitsOutbox());
  run_.Demand(causes::Cost::kLostMessage,
              {run_.facts(), from, run_.Ago(kElectionTimeout), to},
              "the transport of member {} reports member {} as unreachable",
              from, to);
  for (const auto& [lane, backlog] : std::exchange(channel.backlogs, {})) {
    if (Overflows(backlog)) run_.events.Reach(Milestone::kOutboxFull);
  }
}

// Without stamps, a repeated proposal equals the first one, even if another
// member relays that. Which of them has arrived is then unknown.
void MessageChecks::MarkTwins(Sent& sent, NodeId to) {
  auto [copy, end] = undelivered_.equal_range(HashOfHead(to, sent.message));
  for (; copy != end; ++copy) {
    Sent& other = copy->second;
    if (&other != &sent && other.message == sent.message)
      other.has_twin = sent.has_twin = true;
  }
}

// Of equal messages it takes the oldest that cannot be lost, or else the
// newest.
MessageChecks::Channel* MessageChecks::OnDeliver(NodeId to,
                                                 const raft::Message& message) {
  const HeapOwner harness;
  auto [copy, end] = undelivered_.equal_range(HashOfHead(to, message));
  auto found = end;
  for (; copy != end && (found == end || found->second.is_reported()); ++copy) {
    if (copy->second.message == message) found = copy;
  }
  if (found == end) {
    run_.events.Violate(
        kMessagesArriveOnce, "not_sent",
        "member {} received a {} from member {} with term {} and index {} that "
        "was not sent, or had already arrived",
        to, raft::Name(message.type), message.from, message.term,
        message.index);
    return nullptr;
  }
  const Lane lane = LaneOf(message);
  if (lane == Lane::kProposals) MarkTwins(found->second, to);
  const Sent sent = std::move(undelivered_.extract(found).mapped());
  if (lane == Lane::kSmall)
    longest_delay_ = std::max(longest_delay_, run_.now() - sent.time);
  if (lane == Lane::kProposals && !sent.has_twin &&
      std::exchange(sent.channel->last_proposal, sent.number) > sent.number &&
      !sent.is_reported()) {
    run_.events.Violate(kMessagesArriveOnce, "proposal_overtaken",
                        "the proposal that member {} forwarded to member {} at "
                        "{} arrived after a later one",
                        sent.from, to, SecondsText(sent.time));
  }
  if (LimitsOutbox()) CheckBacklog(sent);
  return sent.channel;
}

// Earlier messages that arrived after `sent` was sent were waiting then. Those
// that the outbox could not hold must have been in a write or a socket's
// buffer.
void MessageChecks::CheckBacklog(const Sent& sent) {
  constexpr uint64_t kWriteBytes = 64 << 10;
  constexpr uint64_t kConnections = 2;  // An old one may still deliver.
  std::vector<Delivery>& deliveries =
      sent.channel->deliveries[LaneOf(sent.message)];
  const uint64_t size = raft::wire::EncodedSize(sent.message);
  if (!sent.is_reported()) {
    Backlog& backlog = sent.channel->backlogs[LaneOf(sent.message)];
    --backlog.messages;
    backlog.bytes -= size;
  }
  Backlog held;
  uint64_t bytes = 0;
  uint64_t largest = 0;
  for (auto one = deliveries.rbegin();
       one != deliveries.rend() && one->time > sent.time; ++one) {
    if (one->number > sent.number) continue;
    held = {held.messages + 1, held.bytes + one->bytes};
    if (!Overflows(held)) continue;
    bytes += one->bytes;
    largest = std::max(largest, one->bytes);
  }
  deliveries.push_back({sent.number, run_.now(), size});
  if (bytes <= kConnections * (kWriteBytes + (2 * largest) +
                               (2 * run_.settings.buffer_bytes)))
    return;
  run_.events.Violate(node_sim::kResourcesAreBounded, "outbox",
                      "at {}, member {} held {} messages for member {}, with "
                      "{} bytes beyond the limits of its outbox",
                      SecondsText(sent.time), sent.from, held.messages,
                      sent.message.to, bytes);
}

// One failure may stand for several snapshots.
void MessageChecks::OnSnapshotEnded(NodeId from, NodeId to, bool arrived) {
  Channel& channel = channels_[{from, to}];
  if (!arrived) {
    if (std::exchange(channel.open_snapshots, 0) > 0)
      run_.events.Reach(Milestone::kSnapshotPostFailed);
    return;
  }
  if (channel.taken_snapshots == 0) {
    return run_.events.Violate(kLossesAreReported, "false_arrival",
                               "member {} reported that a snapshot had "
                               "arrived, but member {} has not taken it",
                               from, to);
  }
  --channel.taken_snapshots;
  if (channel.open_snapshots > 0) --channel.open_snapshots;
}

std::optional<invariants::Violation> MessageChecks::FindUnreported(
    Micros time) const {
  const std::string invariant(kLossesAreReported);
  for (const auto& [ends, channel] : channels_) {
    if (channel.open_snapshots == 0) continue;
    return invariants::Violation{
        invariant,
        fmt::format(
            "member {} never learned the outcome of its snapshot for member {}",
            ends.first, ends.second),
        "snapshot"};
  }
  for (const auto& [hash, sent] : undelivered_) {
    if (sent.time >= time || sent.is_reported()) continue;
    return invariants::Violation{
        invariant,
        fmt::format("the {} that member {} sent at {} never arrived, and "
                    "member {} was not reported as unreachable",
                    raft::Name(sent.message.type), sent.from,
                    SecondsText(sent.time), sent.message.to),
        "message"};
  }
  return std::nullopt;
}

}  // namespace harness::server_sim

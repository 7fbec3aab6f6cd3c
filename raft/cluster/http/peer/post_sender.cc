#include "raft/cluster/http/peer/post_sender.h"

#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/http/peer/checksums.h"
#include "raft/cluster/http/peer/message_body.h"
#include "raft/cluster/http/peer/peer_checks.h"

namespace raft::http {

PostSender::PostSender(PeerContext& context, NodeId peer, Address address,
                       std::function<std::optional<Message>()> next,
                       std::function<void()> failed)
    : context_(context),
      peer_(peer),
      address_(std::move(address)),
      next_(std::move(next)),
      failed_(std::move(failed)) {}

void PostSender::Wake() {
  if (sending_) return;
  const auto message = next_();
  if (message) Send(*message);
}

void PostSender::Send(const Message& message) {
  RAFT_CHECK(!sending_ && message.to == peer_,
             "cannot post a message for node {} to node {}{}",
             IdText(message.to), IdText(peer_),
             sending_ ? " while another is in flight" : "");
  sending_ = true;
  const PeerTimes& times = context_.options.times;
  const bool snapshot = message.type == MessageType::kSnap;
  // A snapshot is too dear to find an old connection closed. A chunk is not.
  if (client_ == nullptr || message.snapshot != nullptr) {
    client_ = std::make_unique<Client>(
        context_.loop, address_,
        ClientOptions{.tls = context_.options.tls, .progress = times.progress});
  }
  MessageBody body = BodyOf(message);
  sent_bytes_ += body.text.size() + body.more.size();
  Request request = IdentifiedPost(context_.options, peer_);
  request.body = body.text;
  if (context_.options.checksums)
    AddChecksum(body.text, body.more.view(), request.headers);
  client_->Call(std::move(request), std::move(body.more),
                snapshot ? times.snapshot_answer : times.progress,
                [this, snapshot](Result<Response> answer) {
                  HasAnswer(snapshot, answer);
                });
}

void PostSender::HasAnswer(bool snapshot, const Result<Response>& answer) {
  RAFT_CHECK(sending_, "response from node {} without a request",
             IdText(peer_));
  sending_ = false;
  const bool arrived = answer.has_value() && answer->status == 204;
  if (answer.has_value() && CheckResponder(context_.options, peer_, *answer) &&
      answer->status == 403) {
    context_.TellRemoved();
  }
  if (!arrived) context_.receiver.Unreachable(peer_);
  if (snapshot) context_.receiver.SnapshotEnded(peer_, arrived);
  if (!arrived) failed_();
  Wake();
}

}  // namespace raft::http

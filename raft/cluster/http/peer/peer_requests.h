// What peers ask of a node: the server's side of the field's peer protocol.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/base/error.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/identity.h"
#include "raft/cluster/http/peer/members.h"
#include "raft/cluster/http/peer/peer_options.h"
#include "raft/cluster/http/web/routes.h"
#include "raft/cluster/http/web/server.h"
#include "raft/transport/peer_identity.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft::http {

// POST /raft: one message for this node. Long ones, which have snapshots, are
// decoded in the thread of another loop: heartbeats do not wait for that.
class PostedMessages : public Handler {
 public:
  // `taken` hears who has sent how many bytes.
  using OnTaken = std::function<void(NodeId, size_t)>;
  // `named` hears where the sender of an accepted message says that it is.
  using OnNamed = std::function<void(NodeId, std::string_view)>;
  // All outlive it. Once `decoding` has stopped, what was decoded is with
  // `loop`, and nothing else will be.
  PostedMessages(
      Loop& loop, Loop& decoding, const PeerOptions& options,
      const Members& members, Receiver& receiver, OnTaken taken,
      OnNamed named = [](auto, auto) {}, OnTaken bulk = [](auto, auto) {})
      : loop_(loop),
        decoding_(decoding),
        options_(options),
        members_(members),
        receiver_(receiver),
        taken_(std::move(taken)),
        named_(std::move(named)),
        bulk_(std::move(bulk)) {}

  std::optional<Response> Refuse(const Request& request) override;
  uint64_t BodyBytesMax(const Request& request) override;
  void OnPartialBody(const Request& request, size_t bytes) override;
  void Handle(Request&& request, Answer answer) override;

 private:
  // The id and address that a sender has named, if any.
  using Named = std::optional<std::pair<NodeId, std::string>>;

  void Take(const PeerIdentity& sender, const Named& named,
            Result<Message> message, size_t bytes, Answer answer);
  Response Judge(const PeerIdentity& sender, Result<Message> message,
                 size_t bytes);

  Loop& loop_;
  Loop& decoding_;
  const PeerOptions& options_;
  const Members& members_;
  Receiver& receiver_;
  const OnTaken taken_;
  const OnNamed named_;
  const OnTaken bulk_;  // As PeerContext::on_bulk.
};

// GET /raft/stream/...: a member wants to hear this node.
class WantedStreams : public Handler {
 public:
  using Attach = std::function<void(StreamWish, std::unique_ptr<OpenAnswer>)>;
  WantedStreams(const PeerOptions& options, const Members& members,
                Attach attach)
      : options_(options), members_(members), attach_(std::move(attach)) {}

  std::optional<Response> Refuse(const Request& request) override;
  uint64_t BodyBytesMax(const Request&) override { return 0; }
  void Handle(Request&& request, Answer answer) override;

 private:
  const PeerOptions& options_;
  const Members& members_;
  const Attach attach_;
};

// GET /raft/probing: anybody asks whether this node is there.
class Probes : public Handler {
 public:
  Probes() = default;
  // Responds with the date of `loop`, which outlives it. `probed` receives the
  // id of each sender that names one.
  Probes(const Loop& loop, std::function<void(NodeId)> probed)
      : loop_(&loop), probed_(std::move(probed)) {}

  std::optional<Response> Refuse(const Request&) override { return {}; }
  uint64_t BodyBytesMax(const Request&) override { return 0; }
  void Handle(Request&& request, Answer answer) override;

 private:
  const Loop* loop_ = nullptr;
  std::function<void(NodeId)> probed_ = [](NodeId) {};
};

}  // namespace raft::http

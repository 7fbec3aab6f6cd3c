// HttpTransport: the field's peer protocol (etcd's rafthttp), which lets nodes
// of ours and of others be members of one cluster. Start here: a Loop, one of
// these on it, and a Receiver.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/move_only_function.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/application_calls.h"
#include "raft/cluster/http/peer/peer.h"
#include "raft/cluster/http/peer/peer_options.h"
#include "raft/cluster/http/web/server.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft::http {

// One listener for all peers, and for each of them: two streams that it opens
// to hear us, two that we open to hear it, and posts of what goes on no stream.
// All of it lives on the loop's thread; the receiver is called there. What
// waits for a peer is bounded, and dropped when it is too much: one that is
// silent delays nobody else.
class HttpTransport : public PeerTransport {
 public:
  // `loop` outlives it. The server's options say where to listen, and with
  // which certificate; members with an https address are called with that of
  // `options.tls`.
  // peer_routes.h describes which certificates count as a peer's. The Origin of
  // web pages is always checked.
  HttpTransport(Loop& loop, PeerOptions options, ServerOptions server);
  // Stops.
  ~HttpTransport() override;

  Result<void> Start(Receiver& receiver) override;
  void Send(Message&& message) override;
  Result<void> SetMember(NodeId id, std::string_view address) override;
  void RemoveMember(NodeId id) override;
  // REQUIRES: the loop runs, and this is not its thread.
  void Stop() override;
  std::optional<uint64_t> CarryIdentity(IdentityGate& gate) override;
  TransportLimits limits() const override;
  std::optional<uint64_t> BulkBytesFrom(NodeId id) const override;
  bool CanDial(NodeId id) const override;

  // Where it listens. REQUIRES: it has started.
  uint16_t port() const;
  // How many damaged messages and streams it has refused.
  uint64_t checksum_mismatches() const;
  // How it stands with each member but this one. Waits for the loop.
  std::vector<PeerStatus> Status();

  // From now on `handler` responds to other members' CallMember; null: nobody
  // does. Waits for the loop. REQUIRES: it has started.
  void ServeMembers(ApplicationHandler handler);
  // Sends `body` once to the application on member `id`. `done` runs on the
  // loop, with kUnavailable if nothing was sent. Status 412 is the other
  // transport's refusal. Stop drops `done` without calling it.
  void CallMember(NodeId id, std::string body, Milliseconds patience,
                  MoveOnlyFunction<void(Result<Response>)> done);

 private:
  class State;
  std::shared_ptr<State> state_;
};

}  // namespace raft::http

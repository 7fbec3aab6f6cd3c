// ChangeGate: holds a membership change until the cluster can afford it.
//
// A cluster that gives up its reachable quorum cannot commit the change that
// would undo that, and a voter that lags delays every commit that needs it.
// Only a response after the request shows that a member has not just failed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/transport/node_messages.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class ChangeGate {
 public:
  // Gets nothing if the change is to be proposed now, or else its refusal.
  using Decided = std::function<void(std::optional<Answer> refusal)>;

  // The arguments outlive it. `transport` may be null.
  ChangeGate(const LoopContext& loop, const PeerTransport* transport)
      : loop_(loop), transport_(transport) {}

  // Calls `decided` once, at the latest after an election timeout, unless
  // `call` ends before. A peer's request has the call 0. A follower passes the
  // change, because its leader will check it.
  void Request(const ConfChangeV2& change, ChangeWaivers waivers, CallId call,
               Decided decided);
  void OnMessage(const Message& message);
  // Called in each round, before the core's messages are sent.
  void Decide();

 private:
  struct Held {
    ConfChangeV2 change;
    ChangeWaivers waivers;
    CallId call = 0;
    Decided decided;
    // As at the request.
    Term term = 0;
    Index committed = 0;
    uint64_t tick = 0;
    std::set<NodeId> responded = {};  // Since then.
  };

  bool leads() const { return loop_.core().role() == Role::kLeader; }
  bool CanDial(NodeId id) const;
  bool IsReady(const Held& held, NodeId id) const;
  // These return an empty string if nothing is in the way.
  std::string Obstacle(const Held& held) const;
  std::string WhyNotPromoted(const Held& held, NodeId learner) const;
  std::string WhyNoQuorum(const Held& held, const IdList& voters) const;

  const LoopContext& loop_;
  const PeerTransport* const transport_;
  std::optional<Held> held_;
};

}  // namespace raft

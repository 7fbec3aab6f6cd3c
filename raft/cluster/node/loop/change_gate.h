// ChangeGate: holds a membership change until the cluster can afford it.
//
// A cluster that gives up its reachable quorum cannot commit the change that
// would undo that, and a voter that lags delays every commit that needs it.
// Only a response after the request shows that a member has not just failed.
//
// A leader that would lose its vote first transfers its leadership, so that the
// cluster need not wait for an election. The change then goes to the successor.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/loop/disk_health.h"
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

  struct Request {
    ConfChangeV2 change;
    ChangeWaivers waivers = {};
    CallId call = 0;  // 0: a peer has forwarded the change.
    // Unless 0, the change waits for a leader of a later term.
    Term after_term = 0;
  };

  // The arguments outlive it. `transport` may be null.
  ChangeGate(const LoopContext& loop, const DiskHealth& health,
             const PeerTransport* transport)
      : loop_(loop), health_(health), transport_(transport) {}

  // Calls `decided` once, unless the call ends before. The checks, a transfer
  // and the wait for a new leader take at most an election timeout each. A
  // follower passes the change, because its leader will check it.
  void Hold(Request request, Decided decided);
  // True if `id` votes now, and would not after `change`.
  bool TakesVoteOf(const ConfChangeV2& change, NodeId id) const;
  void OnMessage(const Message& message);
  // Called in each round, before the core's messages are sent.
  void Decide();

 private:
  struct Held {
    Request request;
    Decided decided;
    // As at the start of the checks, or of the wait for a new leader.
    Term term = 0;
    Index committed = 0;
    uint64_t tick = 0;
    std::set<NodeId> responded = {};  // Since then.
    bool transfers = false;
    bool has_transferred = false;  // It does so once.
  };

  bool leads() const { return loop_.core().role() == Role::kLeader; }
  void Restart(Held& held) const;
  bool IsOverdue(const Held& held) const;
  void AwaitNewLeader(Held& held);
  void AwaitTransfer(Held& held);
  void Check(Held& held);
  void Release(std::optional<Answer> refusal);
  NodeId Successor(const Held& held) const;

  // The incoming voters; nothing if the change is impossible.
  std::optional<IdList> VotersAfter(const ConfChangeV2& change) const;
  bool CanDial(NodeId id) const;
  bool IsReady(const Held& held, NodeId id) const;
  bool IsAboutToApplyAChange() const;
  // These return an empty string if nothing is in the way.
  std::string Obstacle(const Held& held) const;
  std::string WhyNotPromoted(const Held& held, NodeId learner) const;
  std::string WhyNoQuorum(const Held& held, const IdList& voters) const;

  const LoopContext& loop_;
  const DiskHealth& health_;
  const PeerTransport* const transport_;
  std::optional<Held> held_;
};

}  // namespace raft

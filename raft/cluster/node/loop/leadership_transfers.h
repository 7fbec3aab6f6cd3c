// LeadershipTransfers: the requests to make another member the leader.
//
// A leader accepts no proposals during a transfer. It therefore begins one only
// to a member that responds and keeps up with the log.
#pragma once

#include <cstdint>
#include <vector>

#include "raft/cluster/node/loop/loop_context.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class LeadershipTransfers {
 public:
  // `loop` outlives it.
  explicit LeadershipTransfers(const LoopContext& loop) : loop_(loop) {}

  // `call` ends when `to` leads. If `to` lags, it waits for an election
  // timeout, and is then refused. A peer's request has the call 0. A later
  // request replaces a waiting one.
  void Request(NodeId to, CallId call);
  // True on a leader if `peer` has not shown for a timeout that it keeps up.
  bool Lags(NodeId peer) const;
  void OnResponse(NodeId peer);
  void Tick();
  // Called in each round: before the core's messages are sent, and after.
  void BeginWaiting();
  void EndFinished();

 private:
  struct Transfer {
    NodeId to = kNone;
    CallId call = 0;
    uint64_t requested_tick = 0;
  };

  void Begin(const Transfer& transfer);

  const LoopContext& loop_;
  std::vector<Transfer> waiting_;
  std::vector<Transfer> begun_;
};

}  // namespace raft

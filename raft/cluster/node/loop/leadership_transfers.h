// LeadershipTransfers: the requests to make another member the leader.
//
// A leader accepts no proposals during a transfer. It therefore begins one only
// to a member that responds, keeps up with the log, and is not sick.
#pragma once

#include <cstdint>
#include <vector>

#include "raft/cluster/node/loop/disk_health.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class LeadershipTransfers {
 public:
  // The references outlive it.
  LeadershipTransfers(const LoopContext& loop, const DiskHealth& health)
      : loop_(loop), health_(health) {}

  // `call` ends when `to` leads. If `to` is unfit, it waits for an election
  // timeout, and is then refused. A peer's request has the call 0. A later
  // request replaces a waiting one.
  void Request(NodeId to, CallId call);
  // True on a leader if `peer` is sick, or has not shown for a timeout that it
  // keeps up.
  bool IsUnfit(NodeId peer) const;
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
  const DiskHealth& health_;
  std::vector<Transfer> waiting_;
  std::vector<Transfer> begun_;
};

}  // namespace raft

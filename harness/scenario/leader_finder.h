// LeaderFinder: finds the leader that a client of one node should use.
#pragma once

#include <cstdint>

#include "harness/scenario/step_runner.h"
#include "raft/types.h"

namespace harness::scenario {

class LeaderFinder {
 public:
  // `runner` outlives it.
  LeaderFinder(StepRunner& runner, raft::NodeId node)
      : runner_(runner), node_(node) {}

  // Returns the leader that the node follows, or the node if it leads. kNone if
  // that leader is removed or out of reach, or has lost a quorum that the node
  // still reaches.
  raft::NodeId Find() const;
  // Call it for each tick of a wait. It stops a removed node that keeps leading
  // for 4 election timeouts, as an application does.
  void Tick();

 private:
  bool IsRemoved(raft::NodeId id) const;
  bool AreLinked(raft::NodeId a, raft::NodeId b) const;
  bool ReachesQuorum(raft::NodeId id) const;

  StepRunner& runner_;
  const raft::NodeId node_;
  uint64_t removed_ticks_ = 0;
};

}  // namespace harness::scenario

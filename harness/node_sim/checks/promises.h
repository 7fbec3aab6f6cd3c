// Promises: the votes, acknowledgements and lease promises that a node has
// sent, which must survive its crashes (Raft paper, figure 2).
#pragma once

#include <cstdint>

#include "harness/node_sim/backend/events.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace harness::node_sim {

class Promises {
 public:
  // Reports a violation if the message breaks a lease promise of an earlier
  // run.
  void Sent(const raft::Message& message, Events& events);
  void Tick() { ++ticks_; }
  // Reports a violation if the restarted node `id` has lost one of them.
  void Check(raft::NodeId id, const raft::HardState& state,
             const raft::Storage& log, Events& events) const;
  // Counts the goal of a restart with a `timeout` below the last lease promise.
  void Restarted(uint64_t timeout, Events& events);

 private:
  raft::Term term_ = 0;  // Of the last promise. The others were made in it.
  raft::NodeId vote_ = raft::kNone;
  raft::Index acknowledged_ = 0;
  uint64_t ticks_ = 0;        // Of all runs of the node.
  uint64_t lease_ticks_ = 0;  // Since the last start.
  // The last lease promise: its term, and the tick at which it ends.
  raft::Term lease_term_ = 0;
  uint64_t lease_end_ = 0;
};

}  // namespace harness::node_sim

// FailedReads: checks that a process stops if it cannot read a file that a
// follower needs.
//
// A node may ignore a read that became useless while it was under way. So the
// check judges only a period between two idle moments that had a single input,
// and in which the node's term, log start and snapshot did not change.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <utility>

#include "harness/backends/node/events.h"
#include "invariants/view.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/types.h"

namespace harness::node_sim {

class FailedReads {
 public:
  // `events` outlives it.
  FailedReads(Events& events, raft::NodeId node)
      : events_(events), node_(node) {}

  // A message, a call, a tick or a report of the transport.
  void CountInput() { ++inputs_; }

  // No worker has a task. `file`, unless it is empty, names the file that the
  // read thread has failed to read since the last call.
  void CheckIdle(const std::string& file, const invariants::NodeView& view,
                 raft::Index snapshot) {
    const State now = {view.term, view.first_index, view.applied, snapshot};
    const bool unchanged = std::exchange(state_, now) == now;
    if (std::exchange(inputs_, 0) > 1 || !unchanged || file.empty()) return;
    const auto end = raft::durable::ParseSnapshotFileName(file);
    if (end && end->index != snapshot) return;
    events_.Violate(kFailuresStopTheNode, "unreadable_file",
                    "node {} keeps running although it needs the file {} and "
                    "cannot read it",
                    node_, file);
  }

 private:
  using State = std::tuple<raft::Term, raft::Index, raft::Index, raft::Index>;

  Events& events_;
  const raft::NodeId node_;
  State state_;  // At the last idle moment.
  uint64_t inputs_ = 0;
};

}  // namespace harness::node_sim

// Bounds: checks the resources of a node's process against docs/size-limits.md.
#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/backends/node/checks/checked_machine.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "raft/types.h"

namespace harness::node_sim {

class Bounds {
 public:
  // The references outlive it.
  Bounds(RunState& run, raft::NodeId node, NodeDisk& disk, Process& process,
         const CheckedMachine& machine)
      : run_(run),
        node_(node),
        disk_(disk),
        process_(process),
        machine_(machine) {}

  // After every action.
  void CheckQueues();
  // After a round of the apply worker that ran `queries` queries.
  void CheckQueries(uint64_t queries);
  // After a round of the loop. `applied` is the core's applied index before it,
  // and `loaded` the index of the last snapshot from the disk or from a leader.
  void CheckCompaction(raft::Index applied, raft::Index loaded);
  // When no worker has a task.
  void CheckIdle();

  // The index of the newest snapshot at the last CheckCompaction.
  raft::Index snapshot() const { return snapshot_; }

 private:
  void CheckSnapshotIsNotDue();
  void CheckOpenFiles();
  void CheckFiles();

  RunState& run_;
  const raft::NodeId node_;
  NodeDisk& disk_;
  Process& process_;
  const CheckedMachine& machine_;
  raft::Index snapshot_ = 0;     // The newest one after the last round.
  bool has_compacted_ = false;   // This process has made that snapshot.
  uint64_t name_changes_ = 0;    // Of the disk at the last CheckFiles.
  size_t checked_position_ = 0;  // Of the state machine at the last CheckIdle.
};

}  // namespace harness::node_sim

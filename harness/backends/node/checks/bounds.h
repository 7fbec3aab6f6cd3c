// Bounds: checks the resources of a node's process against docs/size-limits.md.
#pragma once

#include <cstdint>

#include "harness/backends/node/checks/snapshot_limits.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "raft/types.h"

namespace harness::node_sim {

class Bounds {
 public:
  // The references outlive it.
  Bounds(RunState& run, raft::NodeId node, NodeDisk& disk, Process& process,
         const SnapshotLimits& limits)
      : run_(run),
        node_(node),
        disk_(disk),
        process_(process),
        limits_(limits) {}

  // After every action.
  void CheckQueues();
  // After a round of the apply worker that ran `queries` queries.
  void CheckQueries(uint64_t queries);
  // When no worker has a task.
  void CheckIdle();

 private:
  void CheckOpenFiles();
  void CheckFiles();

  RunState& run_;
  const raft::NodeId node_;
  NodeDisk& disk_;
  Process& process_;
  const SnapshotLimits& limits_;
  uint64_t name_changes_ = 0;  // Of the disk at the last CheckFiles.
};

}  // namespace harness::node_sim

// Bounds: checks the resources of a node's process against docs/size-limits.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "harness/backends/causes/table.h"
#include "harness/backends/node/checks/fact_observer.h"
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
         const SnapshotLimits& limits, FactObserver& facts)
      : run_(run),
        node_(node),
        disk_(disk),
        process_(process),
        limits_(limits),
        facts_(facts) {}

  // After every action.
  void CheckQueues();
  // After a round of the apply worker that ran `queries` queries.
  void CheckQueries(uint64_t queries);
  // When no worker has a task.
  void CheckIdle();

 private:
  bool IsInTransfer(causes::Cost file);
  void CheckOpenFiles();
  void CheckFiles();

  RunState& run_;
  const raft::NodeId node_;
  NodeDisk& disk_;
  Process& process_;
  const SnapshotLimits& limits_;
  FactObserver& facts_;
  // The changes of names and the open files, at the last CheckFiles.
  std::pair<uint64_t, size_t> files_;
  bool has_transfer_files_ = false;
};

}  // namespace harness::node_sim

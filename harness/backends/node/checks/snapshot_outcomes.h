// SnapshotOutcomes: checks that a process of a node completes each snapshot
// that is due, unless a fault prevents that, and that it counts each failure.
#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/backends/node/checks/checked_machine.h"
#include "harness/backends/node/checks/fact_observer.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "raft/types.h"

namespace harness::node_sim {

class SnapshotOutcomes {
 public:
  // The references outlive it.
  SnapshotOutcomes(RunState& run, raft::NodeId node, NodeDisk& disk,
                   const Process& process, const CheckedMachine& machine,
                   const FactObserver& observer)
      : run_(run),
        node_(node),
        disk_(disk),
        process_(process),
        machine_(machine),
        observer_(observer),
        idle_at_(run.facts.Advance()) {}

  // When no worker has a task.
  void CheckIdle();

 private:
  void CheckFailures(bool is_excused);
  // The position from which the next snapshot becomes due.
  size_t LastPosition();
  void CheckNoneIsDue();

  RunState& run_;
  const raft::NodeId node_;
  NodeDisk& disk_;
  const Process& process_;
  const CheckedMachine& machine_;
  const FactObserver& observer_;
  // These four are as at the last CheckIdle.
  Facts::Time idle_at_;
  size_t position_ = 0;       // Of the state machine.
  uint64_t failures_ = 0;     // That the node has reported.
  uint64_t file_errors_ = 0;  // Of the snapshot worker.
  size_t excused_ =
      0;  // The position of the last attempt that may have failed.
};

}  // namespace harness::node_sim

// SnapshotLimits: compares a node's snapshots, and the log that it keeps before
// them, with the limits in docs/limits.md.
#pragma once

#include <cstdint>

#include "harness/backends/node/checks/checked_machine.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "raft/cluster/node/glance.h"
#include "raft/types.h"

namespace harness::node_sim {

// Of one process.
class SnapshotLimits {
 public:
  // The references outlive it. `settings` are those of the process.
  SnapshotLimits(RunState& run, const Settings& settings, raft::NodeId node,
                 const NodeDisk& disk, const Process& process,
                 const CheckedMachine& machine)
      : run_(run),
        settings_(settings),
        node_(node),
        disk_(disk),
        process_(process),
        machine_(machine) {}

  // After a round of the loop. `applied` is the core's applied index before it,
  // and `loaded` the index of the last snapshot from the disk or from a leader.
  void CheckRound(raft::Index applied, raft::Index loaded);
  // The node has handed a message to its transport.
  void CheckSent(const raft::Message& message);

  // The index of the newest snapshot at the last CheckRound.
  raft::Index snapshot() const { return snapshot_; }
  // True if this process has made that snapshot.
  bool has_compacted() const { return has_compacted_; }

 private:
  struct Compaction {
    raft::Index first = 0;   // The first entry that is kept.
    uint64_t kept = 0;       // The entries from there up to the snapshot.
    uint64_t available = 0;  // Those that the log had up to the snapshot.
    uint64_t unapplied = 0;  // Those that the core still needs.
    bool for_peers = false;  // The node may keep more for a peer that lags.
  };

  bool IsSizeLimited() const;
  void CheckSize(raft::Index previous);
  void CheckKeptEntries(const Compaction& compaction);
  void CheckKeptBytes(const Compaction& compaction, raft::Index loaded);

  RunState& run_;
  const Settings& settings_;
  const raft::NodeId node_;
  const NodeDisk& disk_;
  const Process& process_;
  const CheckedMachine& machine_;
  // These three are as after the last round.
  raft::Index snapshot_ = 0;
  raft::Index first_ = 0;
  bool leads_ = false;
  bool sent_as_leader_ = false;  // Since the last round.
  bool has_compacted_ = false;
  bool lacked_space_ = false;  // The disk has been limited since the start.
};

}  // namespace harness::node_sim

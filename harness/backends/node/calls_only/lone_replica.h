// LoneReplica: one instance of a workload's state machine with its disk, but
// without a node. Its calls pass through the same checks as a node's.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "harness/backends/node/checks/checked_machine.h"
#include "harness/backends/node/checks/stored_state.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sim_executor.h"
#include "harness/backends/node/workload_files.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace harness::node_sim {

// After a violation, its functions do nothing.
class LoneReplica {
 public:
  // `run` outlives it.
  explicit LoneReplica(RunState& run) : run_(run) {}
  LoneReplica(const LoneReplica&) = delete;
  LoneReplica& operator=(const LoneReplica&) = delete;
  ~LoneReplica() { Close(); }

  // Precedes all other calls.
  void Open();
  // Kills the process, cuts the power if there is a choice for
  // NodeDisk::CutPower, and starts as a node does.
  void Reopen(std::optional<uint64_t> power_cut);

  Release release() const {
    return machine_ ? machine_->release() : Release::kCurrent;
  }
  size_t position() const { return machine_ ? machine_->position() : 0; }
  // `entry` is a command or the addition of an initial member.
  std::string Apply(const raft::Entry& entry);
  std::string Query(const Operation& query);
  // Returns false if the state is not on disk.
  bool Flush();

  // REQUIRES: there is no unwritten picture.
  void TakePicture();
  // That of the unwritten picture.
  std::optional<size_t> picture_position() const;
  // Returns nothing without an unwritten picture, or after a violation.
  std::optional<raft::Snapshot> WritePicture();
  bool RestoresInPieces() const {
    return !run_.events.violated() && machine_ && machine_->RestoresInPieces();
  }
  void Restore(const raft::Snapshot& snapshot, bool in_pieces);

 private:
  struct Unwritten {
    raft::StateMachine::Picture picture;
    size_t position = 0;
  };

  template <typename Call>
  void On(WorkerId worker, const Call& call);
  void AddMember(const raft::Entry& entry);
  void Close();

  RunState& run_;
  NodeDisk disk_;
  WorkloadFiles files_{run_.workload, disk_};
  StoredState stored_{run_, 1, disk_, files_};
  SimExecutor executor_{0};
  MachineFaults no_faults_;
  std::optional<CheckedMachine> machine_;
  std::optional<Unwritten> unwritten_;
  std::optional<raft::Snapshot> restored_;  // The last one.
};

}  // namespace harness::node_sim

// StoredState: checks what crashes leave of one node's state machine on disk.
//
// A scheduled crash seldom hits one particular write. So it also copies the
// disk during some calls, and opens the copies as if the node had crashed
// there.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/node/checks/diagnosis.h"
#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/checks/oracle.h"
#include "harness/backends/node/member_environment.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/workload_files.h"
#include "harness/world/random.h"
#include "raft/types.h"

namespace harness::node_sim {

// Thrown in place of an error that a disk fault has caused.
struct StateDiskFailure {
  raft::Error error;
};

// It outlives the node's processes.
class StoredState {
 public:
  // The references outlive it.
  StoredState(RunState& run, raft::NodeId node, NodeDisk& disk,
              WorkloadFiles& files)
      : run_(run), node_(node), disk_(disk), files_(files) {}

  // Returns the state machine for a new process, at the position that it kept.
  raft::Result<Instance> Open();
  // The node's log is repaired, so it starts again with an empty state.
  void SetAside();
  raft::Result<void> Flush(Instance& instance);
  // The state is about to pass the change at `index`, which it has refused.
  void CheckRefusalIsDurable(raft::Index index);
  // Also of a state in memory.
  MemberEnvironment& environment() { return environment_; }
  // True if a disk fault may have made the state machine fail.
  bool disk_failed() const {
    return disk_.damage().state || disk_.damage().power_is_off;
  }

 private:
  struct Restored {
    MachineCall call;
    size_t from = 0;  // The position before it.
  };
  struct Crash {
    std::string text;
    bool is_clean = false;    // It interrupted no call and lost no write.
    bool is_upgrade = false;  // The previous release has just read the same.
  };

  // By which states are compared. The check has no operation.
  using Results = std::vector<std::pair<const Operation*, std::string>>;

  // As Instance::write.
  raft::Result<std::string> Write(const MachineCall& call, raft::Index index,
                                  const Instance::Call& perform);
  // Exposes `perform` to faults, and then checks `crashes` crashes inside it.
  raft::Result<std::string> Perform(const Instance::Call& perform,
                                    const std::string& name, size_t crashes);
  std::string Name() const;
  Random RandomForCall() const;
  void CheckPowerCut(SimFileSystem image, uint64_t choice,
                     const std::string& when);
  void CheckImage(SimFileSystem image, const Crash& crash);
  void CheckFolder(const std::optional<FolderImage>& image, const Crash& crash);
  void CheckOpened(const raft::Result<MachinePtr>& machine, const Crash& crash);
  void CheckData(TestedMachine& machine, raft::Index index, const Crash& crash);
  void Report(const Crash& crash, raft::Index index, std::string_view evidence,
              const Finding& of_crash);
  // The calls that lead to the state at `index` without a crash.
  MachineHistory HistoryAt(raft::Index index) const;
  // Changes `machine`.
  Results Observe(TestedMachine& machine) const;
  Results ExpectedAt(raft::Index index) const;
  raft::Index last_restore() const {
    return restores_.empty() ? 0 : restores_.rbegin()->first;
  }

  RunState& run_;
  const raft::NodeId node_;
  NodeDisk& disk_;
  WorkloadFiles& files_;
  MemberEnvironment environment_{run_};
  std::map<raft::Index, Restored> restores_;  // All that have begun.
  raft::Index index_ = 0;                     // Of the last call that began.
  raft::Index highest_ = 0;                   // Of any such call.
  raft::Index flushed_ = 0;
  uint64_t commands_ = 0;
  bool in_pieces_ = false;  // The result of RestoresInPieces.
};

}  // namespace harness::node_sim

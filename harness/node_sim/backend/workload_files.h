// WorkloadFiles: where a workload's state machine and log keep their files.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <string>

#include "harness/node_sim/backend/node_disk.h"
#include "harness/node_sim/workload.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"

namespace harness::node_sim {

// It may also own the disk of the state machine.
using MachinePtr = std::shared_ptr<raft::StateMachine>;

// Directories on a simulated disk, or in a temporary folder that it removes.
// Errors of the real file system are exceptions.
class WorkloadFiles {
 public:
  // The references outlive it.
  WorkloadFiles(const Workload& workload, NodeDisk& disk)
      : workload_(workload), disk_(disk) {}
  ~WorkloadFiles();
  WorkloadFiles(const WorkloadFiles&) = delete;
  WorkloadFiles& operator=(const WorkloadFiles&) = delete;

  NodeStorage StorageOf(FileOwner owner);
  raft::Result<MachinePtr> OpenState();
  // Opens a state machine on `image`, or on a copy of the real folder.
  raft::Result<MachinePtr> OpenCopy(SimFileSystem image);
  // Calls `destroy` and undoes its changes to the real folder, because a killed
  // process runs no destructors.
  void Kill(const std::function<void()>& destroy);

 private:
  const Workload& workload_;
  NodeDisk& disk_;
  std::string folder_;  // Empty until a real folder is used.
};

// Returns a state machine in its initial state, which belongs to no node.
MachinePtr NewMachine(const Workload& workload);

// Calls the workload's `open` or `open_log`. An exception or null is an error.
template <typename Open, typename... Args>
auto TryToOpen(const Open& open, const NodeStorage& storage, Args&... args) ->
    typename Open::result_type {
  try {
    auto opened = open(storage, args...);
    if (!opened || *opened != nullptr) return opened;
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "the workload returned null");
  } catch (const std::exception& exception) {
    return raft::Fail(raft::ErrorCode::kIo, exception.what());
  }
}

}  // namespace harness::node_sim

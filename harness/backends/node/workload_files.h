// WorkloadFiles: where a workload's state machine and log keep their files.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/backends/node/folder_image.h"
#include "harness/backends/node/folder_recorder.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/workload.h"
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
  // The references outlive it. A scratch folder never loses power.
  WorkloadFiles(const Workload& workload, NodeDisk& disk, bool scratch = false)
      : workload_(workload), disk_(disk), is_scratch_(scratch) {}
  ~WorkloadFiles();
  WorkloadFiles(const WorkloadFiles&) = delete;
  WorkloadFiles& operator=(const WorkloadFiles&) = delete;

  NodeStorage StorageOf(FileOwner owner);
  raft::Result<MachinePtr> OpenState();
  // Opens a state machine on `image`, or on a copy of the real folder.
  raft::Result<MachinePtr> OpenCopy(SimFileSystem image);

  // The next three are for real folders.
  // Calls `write`, and returns copies of the state's folder from inside the
  // call. They last until the next recording.
  std::vector<FolderCopy> Record(const std::function<void()>& write);
  raft::Result<MachinePtr> OpenFolder(const std::string& path);
  // Opens a copy of the state's folder in which each unsynced page is as it was
  // after OpenState. REQUIRES: CanCutPowerInRealFolders().
  raft::Result<MachinePtr> OpenSyncedPages();

  // Calls `destroy` and undoes its changes to the real folder, because a killed
  // process runs no destructors.
  void Kill(const std::function<void()>& destroy);

 private:
  const Workload& workload_;
  NodeDisk& disk_;
  const bool is_scratch_;
  std::string folder_;  // Empty until a real folder is used.
  std::string copies_;  // Empty until the first recording.
  FolderImage opened_;
};

bool CanCutPowerInRealFolders();

// Returns a state machine in its initial state, which belongs to no node.
MachinePtr NewMachine(const Workload& workload);

// Calls the workload's `open` or `open_log`. An exception or null is an error.
template <typename Open, typename... Args>
auto TryToOpen(const Open& open, const NodeStorage& storage, Args&... args)
    -> Open::result_type {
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

// WorkloadFiles: where a workload's state machine and log keep their files.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "harness/backends/node/folder_image.h"
#include "harness/backends/node/folder_recorder.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/tested_machine.h"
#include "harness/backends/node/workload.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"

namespace harness::node_sim {

// Directories on a simulated disk, or in a temporary folder that it removes.
// Errors of the real file system are exceptions, which TakeFolderError also
// reports.
class WorkloadFiles {
 public:
  // The references outlive it. A scratch folder never loses power.
  WorkloadFiles(const Workload& workload, NodeDisk& disk, bool scratch = false)
      : workload_(workload), disk_(disk), is_scratch_(scratch) {}
  ~WorkloadFiles();
  WorkloadFiles(const WorkloadFiles&) = delete;
  WorkloadFiles& operator=(const WorkloadFiles&) = delete;

  NodeStorage StorageOf(FileOwner owner);
  raft::Result<MachinePtr> OpenState(const Environment& environment);
  // Takes the state's directory away, durably. REQUIRES: it is not open.
  void RemoveState();
  // Opens a state machine on `image`.
  raft::Result<MachinePtr> OpenCopy(SimFileSystem image,
                                    const Environment& environment);

  // The next four are for real folders. An image is absent if the store's own
  // threads kept changing the folder.
  raft::Result<MachinePtr> OpenImage(const FolderImage& image,
                                     const Environment& environment);
  // Calls `write`, and returns the number of copies that `recorder` has made
  // inside the call.
  size_t Record(const std::function<void()>& write,
                std::optional<FolderRecorder>& recorder);
  std::optional<FolderImage> ImageAfterKill();
  // REQUIRES: CanCutPowerInRealFolders().
  std::optional<FolderImage> ImageAfterPowerCut();

  // Calls `destroy` and undoes its changes to the real folder, because a killed
  // process runs no destructors. If the folder cannot be copied, the kill
  // becomes a shutdown.
  void Kill(const std::function<void()>& destroy);

 private:
  const Workload& workload_;
  NodeDisk& disk_;
  const bool is_scratch_;
  std::string folder_;  // Empty until a real folder is used.

  std::optional<FolderImage> opened_;
};

bool CanCutPowerInRealFolders();
// Returns and forgets the first failure of this thread's own file operations,
// or an empty text. The workload is not to blame for it.
std::string TakeFolderError();

// Returns a state machine in its initial state, which belongs to no node.
MachinePtr NewMachine(const Workload& workload,
                      const Environment& environment = {});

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

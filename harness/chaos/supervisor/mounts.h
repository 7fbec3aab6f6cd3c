// The writable folders that each machine sees.
#pragma once

#include <string>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

// All writable files are in one file system in memory, the disk. Only the
// supervisor sees its root.
inline constexpr const char* kDiskRoot = "/proc/.disk";
// All machines share /run. The nodes' folders are below this one.
inline constexpr const char* kDataFolder = "/run/data";

// REQUIRES: EnterSandbox has returned.
void MountDisk();

// The working directory of a machine, as it sees it.
std::string FolderOf(int machine);
// Where the supervisor sees the machine's /dev/shm.
std::string SharedMemoryOf(int machine);

// While an object exists, new processes get the /tmp, /var/tmp and /dev/shm of
// `machine`. All clients share theirs. The host's entries of those folders stay
// visible, read-only, because a server may have been unpacked there.
class MachineMounts {
 public:
  explicit MachineMounts(int machine);
  MachineMounts(const MachineMounts&) = delete;
  MachineMounts& operator=(const MachineMounts&) = delete;
  ~MachineMounts();

 private:
  Fd own_;
};

}  // namespace harness::supervisor

#include "raft/example/kv_server/server/memory_limit.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <string>

namespace kv {
namespace {

// A missing file and the word `max` both mean that there is no limit.
uint64_t LimitInFile(const std::filesystem::path& path) {
  uint64_t bytes = 0;
  return std::ifstream(path) >> bytes ? bytes : UINT64_MAX;
}

}  // namespace

// A container may see its own cgroup as the root, under any path.
uint64_t CgroupMemoryLimit(const std::filesystem::path& root) {
  uint64_t lowest = UINT64_MAX;
  std::ifstream lines(root / "proc/self/cgroup");
  for (std::string id, controllers, path;
       std::getline(lines, id, ':') && std::getline(lines, controllers, ':') &&
       std::getline(lines, path);) {
    if (!controllers.empty() && !controllers.contains("memory")) continue;
    std::filesystem::path folder = root / "sys/fs/cgroup" / controllers;
    for (const auto& part : std::filesystem::path(path)) {
      folder /= part.relative_path();
      // Above memory.high, the kernel throttles the process.
      lowest = std::min({lowest, LimitInFile(folder / "memory.max"),
                         LimitInFile(folder / "memory.high"),
                         LimitInFile(folder / "memory.limit_in_bytes")});
    }
  }
  return lowest;
}

uint64_t ProcessMemoryLimit() {
  uint64_t lowest = std::min(CgroupMemoryLimit("/"),
                             static_cast<uint64_t>(sysconf(_SC_PHYS_PAGES)) *
                                 static_cast<uint64_t>(sysconf(_SC_PAGESIZE)));
  for (const auto resource : {RLIMIT_DATA, RLIMIT_AS}) {
    rlimit limit{};
    if (getrlimit(resource, &limit) != 0) continue;
    lowest = std::min<uint64_t>(lowest, limit.rlim_cur);
  }
  return lowest;
}

}  // namespace kv

#include "raft/example/kv_server/cgroup/cgroup_memory.h"

#include <algorithm>
#include <fstream>
#include <map>
#include <string>

namespace kv {
namespace {

// A missing file and the word `max` both mean that there is no limit.
uint64_t LimitInFile(const std::filesystem::path& path) {
  uint64_t bytes = 0;
  return std::ifstream(path) >> bytes ? bytes : UINT64_MAX;
}

// Above memory.high, the kernel throttles the process. In version 1, only
// memory.stat shows the limit of an ancestor outside the container.
void AddGroup(const std::filesystem::path& folder, CgroupMemory& memory) {
  std::map<std::string, uint64_t> stat = {
      {"hierarchical_memory_limit", UINT64_MAX}};
  std::ifstream lines(folder / "memory.stat");
  for (std::string name; lines >> name;) lines >> stat[name];
  const uint64_t limit = std::min(
      {LimitInFile(folder / "memory.max"), LimitInFile(folder / "memory.high"),
       LimitInFile(folder / "memory.limit_in_bytes"),
       stat["hierarchical_memory_limit"]});
  if (limit == UINT64_MAX) return;
  const uint64_t used = std::max(stat["anon"], stat["total_rss"]);
  memory.limit = std::min(memory.limit, limit);
  memory.available = std::min(memory.available, limit - std::min(limit, used));
}

}  // namespace

// A container may see its own cgroup as the root, under any path.
CgroupMemory ReadCgroupMemory(const std::filesystem::path& root) {
  CgroupMemory memory;
  std::ifstream lines(root / "proc/self/cgroup");
  for (std::string id, controllers, path;
       std::getline(lines, id, ':') && std::getline(lines, controllers, ':') &&
       std::getline(lines, path);) {
    if (!controllers.empty() && !controllers.contains("memory")) continue;
    std::filesystem::path folder = root / "sys/fs/cgroup" / controllers;
    for (const auto& part : std::filesystem::path(path)) {
      folder /= part.relative_path();
      AddGroup(folder, memory);
    }
  }
  return memory;
}

}  // namespace kv

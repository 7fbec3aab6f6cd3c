#include "raft/example/kv_server/server/memory_limit.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>

#include "raft/example/kv_server/cgroup/cgroup_memory.h"

namespace kv {

uint64_t ProcessMemoryLimit() {
  uint64_t lowest = std::min(ReadCgroupMemory().limit,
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

// The memory limits of the process's cgroups, in versions 1 and 2.
#pragma once

#include <cstdint>
#include <filesystem>

namespace kv {

// In bytes, over the cgroups and their ancestors. UINT64_MAX: there is no
// limit.
struct CgroupMemory {
  uint64_t limit = UINT64_MAX;  // The lowest.
  // The least that any limit leaves. The page cache counts as free.
  uint64_t available = UINT64_MAX;
};

// `root` is where /proc and /sys are.
CgroupMemory ReadCgroupMemory(const std::filesystem::path& root = "/");

}  // namespace kv

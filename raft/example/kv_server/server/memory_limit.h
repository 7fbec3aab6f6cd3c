// How much memory the process may use.
#pragma once

#include <cstdint>
#include <filesystem>

namespace kv {

// Returns the lowest memory limit in bytes of the process's cgroups and their
// ancestors, or UINT64_MAX. `root` is where /proc and /sys are.
uint64_t CgroupMemoryLimit(const std::filesystem::path& root);

// Returns the lowest of that, the machine's memory, `ulimit -d` and
// `ulimit -v`. Memory in use does not count, so a restart gets the same number.
uint64_t ProcessMemoryLimit();

}  // namespace kv

// How much memory the process may use.
#pragma once

#include <cstdint>

namespace kv {

// Returns the lowest of the cgroups' limits, the machine's memory, `ulimit -d`
// and `ulimit -v`, in bytes. Memory in use does not count, so a restart gets
// the same number.
uint64_t ProcessMemoryLimit();

}  // namespace kv

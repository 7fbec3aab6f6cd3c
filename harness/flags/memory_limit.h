// The memory limit of the process. Past it an allocation throws, so that the
// command can name the file, instead of the kernel killing the process.
#pragma once

#include <cstdint>
#include <optional>

namespace harness {

// Lowers the limit to `bytes`, or else to what the machine and the process's
// cgroups have available. Never raises it.
void LimitMemory(std::optional<uint64_t> bytes);

// The lowest limit that applies, also by ulimit.
uint64_t MemoryLimit();

// How much more the process may allocate.
uint64_t MemoryLeft();

// The same, but also within the limits of the process's cgroups.
uint64_t MemoryLeftInContainer();

}  // namespace harness

// The buffers of the read or write at which a thread has stopped. `message` is
// an index for sendmmsg and recvmmsg.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "harness/chaos/supervisor/tracee.h"

namespace harness::supervisor {

// Returns 0 for any call that has no such flags.
int MessageFlags(const Tracee& thread);
// The address of a msghdr, or 0 if the call has none.
uint64_t HeaderOf(const Tracee& thread, size_t message);
size_t BufferSize(const Tracee& thread);

// Returns up to 256 KiB of the data to write, after the first `skipped` bytes.
std::string Gather(const Tracee& thread, size_t skipped, size_t message = 0);
// Stores what fits after the first `skipped` bytes, and returns its size.
size_t Scatter(const Tracee& thread, size_t skipped, std::string_view bytes,
               size_t message = 0);

}  // namespace harness::supervisor

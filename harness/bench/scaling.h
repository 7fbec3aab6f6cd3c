// What more threads gain, beside what the machine has to give.
#pragma once

#include <cstdint>
#include <functional>

#include "raft/base/error.h"

namespace harness {

// Does the same work with any number of threads; false if it fails.
using ThreadedWork = std::function<bool(uint64_t threads)>;

// Times by turns, `rounds` times: one thread, `threads` of them, and as many
// processes of one thread each. Cores share caches and memory, so those gain
// less than their number, too; and it is the most that threads can hope for.
// Prints a line a round, then the medians. kIo if the work fails or cannot be
// started.
// REQUIRES: rounds > 0, and the caller has one thread: all work is forked.
raft::Result<void> PrintScaling(const ThreadedWork& work, uint64_t threads,
                                uint64_t rounds);

}  // namespace harness

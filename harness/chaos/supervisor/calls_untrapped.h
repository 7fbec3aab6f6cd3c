// The system calls that have no handler.
#pragma once

#include <string>
#include <vector>

namespace harness::supervisor {

// The calls that are known to be harmless: their results repeat, they do not
// wait for another thread, and no simulated part needs to know of them. The
// kernel runs them unseen, unless they have a handler. It also runs every other
// call without a handler, but a failure names those.
std::vector<long> HarmlessCalls();

// Such as "flock", or "system call 999".
std::string CallName(long number);

}  // namespace harness::supervisor

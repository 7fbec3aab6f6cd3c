// Runs one thread at a time. Time jumps ahead when all threads wait.
#pragma once

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/calls.h"

namespace harness::supervisor {

// Returns at `until`, or earlier with an event that the driver must act on.
void RunUntil(World& world, Nanos until);

}  // namespace harness::supervisor

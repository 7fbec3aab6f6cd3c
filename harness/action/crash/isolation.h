// Isolation turns a crash, a sanitizer's error or an endless loop into an
// ordinary violation. A child process makes the run first. If the child dies,
// the parent's run stops just before the fatal action, and reports no_panic or
// no_hang in its place. So views and the minimizer get a world that is intact.
#pragma once

#include <cstdint>
#include <functional>

#include "harness/action/backend/backend.h"
#include "harness/action/backend/cluster.h"
#include "harness/world/world.h"

namespace harness {

// The CPU time after which an action counts as an endless loop.
uint32_t DefaultHangMilliseconds();

// As Backend::Start. If the cluster's settings ask for isolation, a child first
// calls `run` on a world of its own. The caller must then apply the same
// actions, or a prefix of them. A failure of the system is the backend's error.
// A crash in Backend::Start itself still ends this process.
World StartIsolated(Backend& backend, const Cluster& cluster,
                    const std::function<void(World&)>& run);

}  // namespace harness

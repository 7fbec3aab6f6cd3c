// Minimizing a trace that is too long for Minimize, whose work is quadratic.
#pragma once

#include <atomic>

#include "harness/trace/minimize/budget.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness {

struct Minimized {
  Trace trace;
  MinimizationEnd end = MinimizationEnd::kComplete;
};

// As Minimize, unless `budget` pays for too few replays of the whole trace.
// Such a trace is spliced first. If the result stays long, a new run of the
// same cluster with the same signature may stand in, and has `trace` as its
// `original`. Deterministic, unless the budget has a time limit.
raft::Result<Minimized> MinimizeAnyLength(const Trace& trace,
                                          minimize::Budget& budget,
                                          const std::atomic<bool>& interrupted);

}  // namespace harness

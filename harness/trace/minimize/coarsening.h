// Edits that merge ticks, work and deliveries into coarse actions
// (harness/action/coarse.h).
#pragma once

#include <vector>

#include "harness/trace/minimize/candidate.h"

namespace harness::minimize {

// After each of the steps [begin, end), its node runs until it is idle. The
// node's later work then has no effect, and a trial drops it.
Candidate WithIdleNodes(const Candidate& candidate, size_t begin, size_t end);

// True for a tick, a delivery, work or a kRun.
bool IsRoutine(const Step& step);

// The candidates in which one kRun replaces the routine steps of [begin, end).
std::vector<Candidate> WithOneRun(const Candidate& candidate, size_t begin,
                                  size_t end);

}  // namespace harness::minimize

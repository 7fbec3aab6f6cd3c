// The runs from which the model checker draws its starting states.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "harness/trace/trace.h"

namespace harness {

// Returns the run of this seed on the backend of `like`, with its checks and
// without a liveness phase. The trace has fingerprints and results only if the
// run has a violation.
raft::Result<Trace> TraceOfRandomRun(const Trace& like,
                                     std::span<const std::string> pinned,
                                     uint64_t seed, uint64_t steps);

}  // namespace harness

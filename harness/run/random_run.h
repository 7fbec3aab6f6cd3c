// The runs from which the model checker draws its starting states.
#pragma once

#include <cstdint>

#include "harness/trace/trace.h"

namespace harness {

// Returns the run of this seed, without a liveness phase. The trace has
// fingerprints and results only if the run has a violation.
Trace TraceOfRandomRun(uint64_t seed, uint64_t steps);

}  // namespace harness

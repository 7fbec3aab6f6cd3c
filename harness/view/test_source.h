// A trace as the source of a GoogleTest.
#pragma once

#include <string>

#include "harness/trace/trace.h"
#include "harness/view/frames.h"

namespace harness {

// `frames` are those of `trace`, and their title names the test. `subject` is
// the adapter's command, or empty. With `own_workload`, the test takes its
// workload from SimulatedWorkload.
std::string TestSourceOf(const Trace& trace, const Frames& frames,
                         const std::string& subject, bool own_workload);

}  // namespace harness

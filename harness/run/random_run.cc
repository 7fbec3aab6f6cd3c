#include "harness/run/random_run.h"

#include <utility>

#include "harness/run/run.h"

namespace harness {

Trace TraceOfRandomRun(uint64_t seed, uint64_t steps) {
  RunSpec spec;
  spec.seed = seed;
  spec.steps = steps;
  spec.settles = false;
  spec.keeps_actions = true;
  // Only a pinned setting or a named strategy can be refused.
  RunResult result = Runner().Run(spec).value();
  if (result.violation) return TraceOf(spec, result);
  Trace trace;
  trace.setup = result.setup;
  trace.seed = seed;
  trace.actions = std::move(result.actions);
  return trace;
}

}  // namespace harness

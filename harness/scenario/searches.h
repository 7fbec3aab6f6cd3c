// The searches that continue a scenario.
#pragma once

#include <string>

#include "harness/scenario/options.h"
#include "harness/trace/trace.h"

namespace harness::scenario {

// `start` is the scenario's run, on a cluster that `cluster` has opened.
// Failing traces go to `directory`.
SimulationResult FuzzFrom(Trace start, const ClusterOptions& cluster,
                          const FuzzOptions& options,
                          const std::string& directory);
SimulationResult ExploreFrom(Trace start, const ClusterOptions& cluster,
                             const ExploreBounds& bounds,
                             const std::string& directory);

}  // namespace harness::scenario

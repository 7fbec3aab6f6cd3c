// Selects the backend and the settings of a scenario.
#pragma once

#include "harness/scenario/options.h"
#include "harness/trace/trace.h"

namespace harness::scenario {

// Returns a trace without actions, with a backend of its own. kBadConfig, or
// the backend's error.
raft::Result<Trace> OpenCluster(const ClusterOptions& options);

}  // namespace harness::scenario

// The sequences of actions for a CallRunner: drawn, or taken from a cluster.
#pragma once

#include <vector>

#include "harness/action/action.h"
#include "harness/action/backend/cluster.h"
#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/workload.h"
#include "harness/world/random.h"

namespace harness::node_sim {

// It keeps the ignored invariants and the isolation of `base`.
Cluster CallsCluster(const SubjectSettings& base, uint64_t jitter_seed);

// Returns `calls` actions, or fewer with real folders.
std::vector<Action> DrawCalls(const Workload& workload, uint64_t calls,
                              Random& random);

// Returns runs that repeat the calls which led to the last call of `run`.
std::vector<CallsRun> ProjectCalls(const RunState& run, const Cluster& cluster);

}  // namespace harness::node_sim

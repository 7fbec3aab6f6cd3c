// The state machine of kv_server as workloads, for `--set drive=node`.
#pragma once

#include <vector>

#include "harness/backends/node/workload.h"

namespace harness::node_sim {

// In the first, clients retry and sessions apply each command once. In the
// second the store keeps few sessions, and clients reuse their numbers. The
// third is the first with its state on disk, and refuses some changes.
std::vector<Workload> ServiceWorkloads();

}  // namespace harness::node_sim

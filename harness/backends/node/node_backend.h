// The backend that draws and starts clusters of raft::Node.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "harness/action/backend/backend.h"
#include "harness/backends/node/workload.h"
#include "raft/base/error.h"

namespace harness::node_sim {

// The cluster of a stored fuzz input that begins with a seed. `backend` is from
// OpenNodeBackend.
Cluster SeededNodeCluster(const Backend& backend, Random& random);

// Each run uses one of `workloads`; with several, the option `workload` names
// it. kBadConfig if one of them lacks a required function. `undecided`, if not
// null, counts the histories that a workload's model left undecided.
// REQUIRES: there is at least one workload.
raft::Result<std::shared_ptr<Backend>> OpenNodeBackend(
    std::vector<Workload> workloads, uint64_t* undecided = nullptr);

}  // namespace harness::node_sim

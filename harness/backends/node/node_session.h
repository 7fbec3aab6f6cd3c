// The session that draws and starts clusters of raft::Node.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "harness/backends/node/workload.h"
#include "harness/backends/subject/session.h"
#include "raft/base/error.h"

namespace harness::node_sim {

// Draws a cluster with independent options. Stored fuzz inputs that begin with
// a seed rely on this draw. `hello` is that of a session from OpenNodeSession.
subject::Cluster DrawUncombinedCluster(const subject::Hello& hello,
                                       Random& random);

// Each run uses one of `workloads`; with several, the option `workload` names
// it. kBadConfig if one of them lacks a required function. `undecided`, if not
// null, counts the histories that a workload's model left undecided. The
// session outlives its worlds. REQUIRES: there is at least one workload.
raft::Result<std::shared_ptr<subject::Session>> OpenNodeSession(
    std::vector<Workload> workloads, uint64_t* undecided = nullptr);

// Completes the options. kBadConfig if raft::Node cannot run the cluster.
raft::Result<void> CheckCluster(const subject::Hello& hello,
                                subject::Cluster& cluster);

}  // namespace harness::node_sim

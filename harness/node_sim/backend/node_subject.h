// NodeSubject: a cluster of real raft::Nodes with their DiskLogs, as a subject
// of the harness. docs/node-simulation.md describes its actions and faults.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "harness/node_sim/workload.h"
#include "harness/subject/subject.h"

namespace harness::node_sim {

// Each run uses one of `workloads`; with several, the option `workload` names
// it. Greet fails if one of them lacks a required function. `undecided`, if not
// null, counts the histories that a workload's model left undecided.
// REQUIRES: there is at least one workload.
std::unique_ptr<subject::Subject> MakeNodeSubject(
    std::vector<Workload> workloads, uint64_t* undecided = nullptr);

}  // namespace harness::node_sim

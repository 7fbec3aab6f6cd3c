// The schedules of raft::Node, for libFuzzer.
#pragma once

#include <memory>
#include <vector>

#include "harness/fuzz/fuzz_flags.h"
#include "harness/fuzz/space.h"
#include "harness/node_sim/workload.h"

namespace harness::node_sim {

// An input of explicit actions has 8 bytes for the seed that draws its cluster,
// and then records. Aborts if a workload is invalid (see OpenNodeBackend).
std::unique_ptr<ScheduleSpace> MakeNodeSpace(std::vector<Workload> workloads,
                                             const FuzzFlags& flags = {});

}  // namespace harness::node_sim

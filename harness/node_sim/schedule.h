// Runs simulated nodes on a schedule in bytes, for libFuzzer and RapidCheck.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "harness/node_sim/workload.h"
#include "harness/subject/session.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness::node_sim {

// A schedule begins with the seed that draws the cluster and its options.
inline constexpr size_t kSeedBytes = 8;

// After the seed, each record (harness/strategy/bytes.h) is one action, and the
// liveness phase follows. Every string is a schedule. Returns the trace, which
// is complete only if it has a violation.
raft::Result<Trace> RunSchedule(
    const std::shared_ptr<subject::Session>& session, std::string_view bytes);

// Runs `bytes` with one of `workloads`. After a violation it writes the trace
// to the current directory and aborts.
void FuzzSchedule(std::vector<Workload> workloads, std::string_view bytes);

}  // namespace harness::node_sim

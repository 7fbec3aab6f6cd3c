// The session that draws and starts clusters of raft::Node, and its runs on
// schedules in bytes for libFuzzer and RapidCheck.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "harness/node_sim/workload.h"
#include "harness/subject/session.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness::node_sim {

// Each run uses one of `workloads`; with several, the option `workload` names
// it. kBadConfig if one of them lacks a required function. `undecided`, if not
// null, counts the histories that a workload's model left undecided. The
// session outlives its worlds. REQUIRES: there is at least one workload.
raft::Result<std::shared_ptr<subject::Session>> OpenNodeSession(
    std::vector<Workload> workloads, uint64_t* undecided = nullptr);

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

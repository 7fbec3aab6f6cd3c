// The engine that calls a user's state machine without a cluster. Each seed of
// a search has some runs of calls, and then its cluster's run.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/action/backend/backend.h"
#include "harness/action/workload_counts.h"
#include "harness/run/run.h"
#include "harness/trace/verdict/search_record.h"
#include "raft/base/error.h"

namespace harness {

// The values of RunSpec::only.
inline constexpr std::string_view kOnlyCalls = "calls";
inline constexpr std::string_view kOnlyClusters = "clusters";

// The runs of calls that each seed of the search has. They are about as much
// work as its cluster's run. kBadConfig if `only` is invalid for the search.
raft::Result<uint64_t> CountRunsOfCalls(const Backend& backend,
                                        const RunSpec& first);

// The run with the index `run`, of the `runs` that the seed of `cluster` has.
// Of 64 consecutive runs, half have 40 calls and one has 4,000. Large requests
// and results shorten them.
RunSpec RunOfCalls(const RunSpec& cluster, uint64_t run, uint64_t runs,
                   const WorkloadSizes& sizes);

// The run of calls that measures a state machine. It is the same for all seeds,
// so that each seed repeats by itself.
RunSpec MeasuringRun(const RunSpec& cluster);

// Adds what a search without clusters leaves out.
void RestrictToCalls(const Backend& backend, const RunSpec& first,
                     SearchRecord& record);

}  // namespace harness

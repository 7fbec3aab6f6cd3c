// Scales the small limits of a drawn cluster to the sizes of a user's workload.
// A limit then has about the effect that it has on the library's own workloads.
#pragma once

#include <span>
#include <string>

#include "harness/action/backend/cluster.h"
#include "harness/action/workload_counts.h"

namespace harness::node_sim {

// Lets the option take the numbers that ScaleLimits may give it.
void AllowScaledValues(Option& option);

// `chosen` has the user's assignments to the Setup.
void ScaleLimits(const WorkloadSizes& sizes,
                 std::span<const std::string> chosen, Cluster& cluster);

}  // namespace harness::node_sim

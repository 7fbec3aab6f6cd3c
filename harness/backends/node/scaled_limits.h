// Scales the small limits of a drawn cluster to the sizes of a user's workload.
// A limit then has about the effect that it has on the library's own workloads.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "harness/action/workload_counts.h"
#include "harness/world/option_row.h"
#include "harness/world/setup.h"

namespace harness::node_sim {

// Below every default, by which the checks recognize a small limit.
inline constexpr uint64_t kScaledValueMax = uint64_t{2} << 20U;

// The value of an option that was drawn as `value`.
uint64_t Scaled(uint64_t value, Scale scale, const WorkloadSizes& sizes);

// `chosen` has the user's assignments to the Setup.
void ScaleSetup(const WorkloadSizes& sizes, std::span<const std::string> chosen,
                Setup& setup);

}  // namespace harness::node_sim

// The coverage goals that 1 run in 5 reaches, by backend and strategy.
#pragma once

#include <bitset>
#include <cstdint>
#include <string_view>

#include "invariants/milestones.h"

namespace harness {

// So many eligible runs must reach a common goal. Even if the share of each
// goal were only 1 in 10, they would miss one with a chance below 1 in a
// million.
inline constexpr uint64_t kRunsForACommonGoal = 200;

using GoalSet = std::bitset<invariants::kMilestones>;

// The shares were measured in eligible runs of MeasuredSteps steps, with all
// settings drawn. Empty for a strategy that was not measured.
GoalSet CommonGoalsOfTheCore(std::string_view strategy);
GoalSet CommonGoalsOfTheNode(std::string_view strategy);

}  // namespace harness

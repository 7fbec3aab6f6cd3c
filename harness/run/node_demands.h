// The coverage goals that long searches of the threaded node must reach.
#pragma once

#include <cstdint>
#include <string_view>

#include "invariants/milestones.h"

namespace harness {

// The rates were measured in runs of this length, with all options drawn.
inline constexpr uint64_t kMeasuredNodeSteps = 2000;

// Returns the actions of such runs, among those to which `goal` applies, after
// which it must have been reached. 0: `strategy` reaches it too rarely.
uint64_t NodeActionsFor(invariants::Milestone goal, std::string_view strategy);

}  // namespace harness

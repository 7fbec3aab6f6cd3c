// Expected: the milestones that a long campaign must reach, or it has not
// tested what it seems to.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/common_goals.h"
#include "harness/strategy/strategies.h"
#include "harness/world/setup.h"
#include "invariants/goal_needs.h"
#include "invariants/milestones.h"

namespace harness {

// Actions of runs that allow a milestone, after which it must have been
// reached: ten million, and more for what is seen once in so many.
uint64_t ActionsFor(invariants::Milestone milestone);

// The rates were measured in runs of this length, with all options drawn.
inline uint64_t MeasuredSteps(std::string_view strategy) {
  return strategy == kLively ? 1000 : 2000;
}

// Returns the actions of such runs, among those to which `goal` applies, after
// which it must have been reached. 0: `strategy` reaches it too rarely.
uint64_t NodeActionsFor(invariants::Milestone goal, std::string_view strategy);

// True if runs of some hundred actions, with a strategy of this name, reach it
// in this setup now and then. Of setups far from those that campaigns draw on
// their own (see draw_setup.h) only what every cluster does is demanded.
bool Allows(const Setup& setup, std::string_view strategy,
            invariants::Milestone milestone);

// Counts, per milestone, the actions of runs that could have reached it.
class Expected {
 public:
  // Of one run. Short ones count for nothing. `pinned` has the settings that
  // were not drawn. With most of them, it counts only for the basic goals.
  // `sample` is null unless the run is like those that common_goals.h has
  // measured; then it has the goals that the run has reached.
  void Add(const Setup& setup, std::string_view strategy, uint64_t actions,
           std::span<const std::string> pinned = {},
           const invariants::Milestones* sample = nullptr);
  // Of one run of the threaded node that has drawn all its options. `steps` are
  // the actions before the liveness phase.
  void AddNode(const Setup& setup, invariants::Mechanisms mechanisms,
               std::string_view strategy, uint64_t steps,
               const invariants::Milestones* sample = nullptr);
  // Actions of runs that could have reached it. They count for more if the goal
  // is common, and for less if the node needs more of them than ActionsFor.
  uint64_t ActionsOf(invariants::Milestone milestone) const {
    return actions_[static_cast<size_t>(milestone)];
  }
  // Those that were never reached in ActionsFor so many.
  std::vector<invariants::Milestone> Missing(
      const invariants::Milestones& reached) const;

  // Of the eligible runs that were added with a sample.
  struct Share {
    uint64_t runs = 0;
    uint64_t reached = 0;
  };
  const Share& ShareOf(invariants::Milestone goal) const {
    return shares_[static_cast<size_t>(goal)];
  }

 private:
  void Count(invariants::Milestone goal, uint64_t actions,
             const invariants::Milestones* sample, const GoalSet& common);

  std::array<Share, invariants::kMilestones> shares_{};
  std::array<uint64_t, invariants::kMilestones> actions_{};
};

}  // namespace harness

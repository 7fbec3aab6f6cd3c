#include "harness/run/common_goals.h"

#include <array>
#include <map>
#include <ranges>

namespace harness {
namespace {

// The strategies, separated by spaces, with which a goal is common.
struct CommonGoal {
  std::string_view name;
  std::string_view core;
  std::string_view node;
};

constexpr auto kCommonGoals = std::to_array<CommonGoal>({
#include "harness/run/common_goals.inc"
});

class GoalsByStrategy {
 public:
  explicit GoalsByStrategy(std::string_view CommonGoal::* backend) {
    for (size_t i = 0; i < invariants::kMilestones; ++i) {
      const auto goal = static_cast<invariants::Milestone>(i);
      for (const CommonGoal& row : kCommonGoals) {
        if (row.name != invariants::Name(goal)) continue;
        for (const auto word : std::views::split(row.*backend, ' '))
          goals_[std::string_view(word.begin(), word.end())].set(i);
      }
    }
  }

  GoalSet Of(std::string_view strategy) const {
    const auto found = goals_.find(strategy);
    return found == goals_.end() ? GoalSet() : found->second;
  }

 private:
  std::map<std::string_view, GoalSet> goals_;
};

}  // namespace

GoalSet CommonGoalsOfTheCore(std::string_view strategy) {
  static const GoalsByStrategy goals(&CommonGoal::core);
  return goals.Of(strategy);
}

GoalSet CommonGoalsOfTheNode(std::string_view strategy) {
  static const GoalsByStrategy goals(&CommonGoal::node);
  return goals.Of(strategy);
}

}  // namespace harness

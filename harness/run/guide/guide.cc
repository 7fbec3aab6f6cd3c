#include "harness/run/guide/guide.h"

#include <algorithm>

#include "harness/run/discovery.h"
#include "harness/world/random.h"

namespace harness {
namespace {

// These were chosen on the tuning mutants of ci/compare.
constexpr uint64_t kFreshPercent = 15;
// The least used of so many random goals is selected.
constexpr uint64_t kContenders = 4;
constexpr uint64_t kScoreKeptPercent = 80;
// The first recipes are no better than fresh draws.
constexpr uint64_t kWarmUpRuns = 32;
constexpr uint64_t kRunsPerFault = 50;
constexpr uint64_t kAimsMax = 16;  // In one run.

}  // namespace

std::shared_ptr<const RunRecipe> Guide::Select(uint64_t seed) {
  Random random(~seed);
  if (Discovery::Looks(seed) || random.Below(100) < kFreshPercent) return {};
  std::vector<Goal*> reached;
  uint64_t runs = 0;
  for (Goal& goal : goals_) {
    if (goal.entries.empty()) continue;
    reached.push_back(&goal);
    runs = std::max(runs, goal.uses);
  }
  if (runs < kWarmUpRuns) return {};
  // Among all goals, the few of a user would seldom be selected.
  if (!user_goals_.empty() && random.Below(2) == 0) {
    reached.clear();
    for (auto& [name, goal] : user_goals_) reached.push_back(&goal);
  }
  Goal* rarest = reached[random.Below(reached.size())];
  for (uint64_t i = 1; i < kContenders; ++i) {
    Goal* other = reached[random.Below(reached.size())];
    if (other->uses < rarest->uses) rarest = other;
  }
  ++rarest->uses;
  std::vector<Entry>& entries = rarest->entries;
  entries.back().score = entries.back().score * kScoreKeptPercent / 100;
  const auto& recipe = entries[random.Below(entries.size())].recipe;
  if (struck_.empty()) return recipe;
  const auto aimed = std::make_shared<RunRecipe>(*recipe);
  aimed->aims = LeastTriedSites(random);
  return aimed;
}

// Each site gets a fault in 1 of kRunsPerFault runs, if it occurs that often.
std::vector<uint64_t> Guide::LeastTriedSites(Random& random) const {
  std::vector<uint64_t> behind;
  for (const auto& [site, faults] : struck_) {
    if (faults * kRunsPerFault < runs_) behind.push_back(site);
  }
  // Few aims let a run reach the sites that follow a rare one.
  const uint64_t count =
      std::min<uint64_t>(behind.size(), random.Below(kAimsMax + 1));
  for (size_t i = 0; i < count; ++i) {
    std::swap(behind[i], behind[i + random.Below(behind.size() - i)]);
  }
  behind.resize(count);
  return behind;
}

void Guide::Add(const RunResult& result) {
  ++runs_;
  for (const auto& [site, counts] : result.file_sites) {
    struck_[site] += counts.struck;
  }
  if (result.violation || result.cut_short) return;
  std::shared_ptr<const RunRecipe> recipe;
  const auto add = [&](Goal& goal, uint64_t count) {
    const uint64_t score = 100 * count;
    auto& [uses, entries] = goal;
    ++uses;
    if (!entries.empty() && score < entries.back().score) return;
    if (recipe == nullptr) recipe = std::make_shared<RunRecipe>(result.recipe);
    if (entries.size() >= kRecipesPerGoal) entries.erase(entries.begin());
    entries.push_back({.recipe = recipe, .added_at = uses, .score = score});
  };
  for (size_t i = 0; i < goals_.size(); ++i) {
    const uint64_t count =
        result.scheduled_goals.Count(static_cast<invariants::Milestone>(i));
    if (count != 0) add(goals_[i], count);
  }
  for (const auto& [name, count] : result.coverage.user_goals) {
    if (count != 0) add(user_goals_[name], count);
  }
}

}  // namespace harness

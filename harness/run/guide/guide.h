// Guide: keeps the recipes of the runs that reach each coverage goal most
// often, and selects those of rare goals for variation. It also selects the
// file sites at which a variation aims faults.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/guide/recipe.h"
#include "harness/run/run.h"
#include "invariants/milestones.h"
#include "raft/base/error.h"

namespace harness {

// For runs of one backend with the same fixed settings. Not thread-safe.
class Guide {
 public:
  // harness/campaign/guides.py has the same limit.
  static constexpr size_t kRecipesPerGoal = 2;

  struct Entry {
    std::shared_ptr<const RunRecipe> recipe;
    uint64_t added_at = 0;  // The goal's `uses` at that time.
    // How often its run reached the goal, in percent of once. It shrinks with
    // each variation, so that no recipe stays for ever.
    uint64_t score = 0;
  };
  struct Goal {
    uint64_t uses = 0;  // The runs that reached it or were aimed at it.
    std::vector<Entry> entries;  // The newest last.
  };
  using Goals = std::array<Goal, invariants::kMilestones>;

  using NamedGoals = std::map<std::string, Goal>;

  Guide() = default;
  explicit Guide(Goals goals, NamedGoals user_goals = {})
      : goals_(std::move(goals)), user_goals_(std::move(user_goals)) {}

  // Returns the recipe that the run with this seed varies, or null for a fresh
  // draw. The seeds that sample coverage (discovery.h) are always fresh.
  std::shared_ptr<const RunRecipe> Select(uint64_t seed);

  // Learns from a run, unless it failed: variations would repeat its violation.
  void Add(const RunResult& result);

  const Goals& goals() const { return goals_; }
  const NamedGoals& user_goals() const { return user_goals_; }

 private:
  std::vector<uint64_t> LeastTriedSites(Random& random) const;

  Goals goals_;
  NamedGoals user_goals_;  // Each has an entry.
  // For each file site that a run of this search has met, its faults so far.
  std::map<uint64_t, uint64_t> struck_;
  uint64_t runs_ = 0;
};

// Reads the JSON file of `--guide`. A missing file is an empty guide. Errors
// name the file.
raft::Result<Guide> ReadGuide(const std::string& path);
raft::Result<void> WriteGuide(const std::string& path, const Guide& guide);

}  // namespace harness

// Searches from the states in which random runs reach rare coverage goals.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "harness/explore/explore_options.h"
#include "harness/explore/model.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness {

// See TraceOfRandomRun.
using RandomRun = std::function<raft::Result<Trace>(
    const Trace& like, std::span<const std::string> pinned, uint64_t seed,
    uint64_t steps)>;

// The default state limit of the search from one start.
inline constexpr uint64_t kStatesPerStart = 20'000;

struct FromRuns {
  RandomRun run;
  Trace like;  // Has the backend and the checks of the runs.
  std::vector<std::string> pinned;
  uint64_t first_seed = 1;  // Each seed determines one start and its bounds.
  uint64_t seeds = 0;
};

struct DrawnSearches {
  Exploration total;      // kAll only if the search of every seed was complete.
  uint64_t seeds = 0;     // How many were used. A violation is the last's.
  uint64_t complete = 0;  // Searches.
  uint64_t run_actions = 0;       // Of the random runs.
  bool violation_in_run = false;  // A random run had it, before any search.
  std::map<std::string, uint64_t> starts_by_goal;
};

// Stops at the first violation. If `bounds` is the default model, each seed
// draws its own. `options.states` limits each search, and the other limits
// apply to all together. Errors are those of StartFrom and Explore.
raft::Result<DrawnSearches> ExploreFromRuns(
    const FromRuns& from, const Model& bounds, const ExploreOptions& options,
    const std::function<void(const ExploreCounts&)>& watch);

// True if each seed draws its own bounds, because the user has set none.
inline bool DrawsBounds(const Model& bounds) {
  return WithoutExpectations(bounds) == DefaultModel();
}

}  // namespace harness

#include "harness/explore/start/from_runs.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>
#include <vector>

#include "harness/action/apply.h"
#include "harness/explore/explore.h"
#include "harness/explore/limits.h"
#include "harness/explore/start/bounds.h"
#include "harness/explore/start/start.h"
#include "harness/trace/replay.h"
#include "harness/world/random.h"

namespace harness {
namespace {

constexpr size_t kRunsPerStart = 12;
constexpr uint64_t kStepsPerRun = 500;
// Where a fork repeats the actions before the start, they must be few.
constexpr size_t kSlowRunsPerStart = 3;
constexpr uint64_t kStepsPerSlowRun = 200;
// A subject that does nothing reaches no goal.
constexpr size_t kRunsPerStartMax = 100;
// A start lies up to this many actions before its goal, so that the search
// also varies the order of the actions that reach the goal.
constexpr uint64_t kActionsBeforeGoalMax = 3;

struct Occurrence {
  invariants::Milestone goal = {};
  size_t run = 0;
  uint64_t step = 0;  // The action that first reached the goal, from 1 on.
};

void AddOccurrences(const Trace& trace, size_t run,
                    std::vector<Occurrence>& occurrences) {
  World world = InitialWorld(trace);
  Applier applier;
  std::array<bool, invariants::kMilestones> reached = {};
  for (size_t step = 1; step <= trace.actions.size(); ++step) {
    (void)applier.Apply(world, trace.actions[step - 1]);
    if (IsOver(world)) return;
    for (size_t i = 0; i < reached.size(); ++i) {
      const auto goal = static_cast<invariants::Milestone>(i);
      if (reached[i] || world.record.milestones.Count(goal) == 0) continue;
      reached[i] = true;
      occurrences.push_back({goal, run, step});
    }
  }
}

// Draws among the goals that the fewest runs reached. REQUIRES: there is one.
Occurrence DrawRarest(std::vector<Occurrence> occurrences, Random& random) {
  std::map<invariants::Milestone, size_t> runs;
  for (const Occurrence& one : occurrences) ++runs[one.goal];
  size_t fewest = kRunsPerStart;
  for (const auto& [goal, count] : runs) fewest = std::min(fewest, count);
  std::erase_if(occurrences,
                [&](const Occurrence& one) { return runs[one.goal] > fewest; });
  return occurrences[random.Below(occurrences.size())];
}

// Many messages in flight keep a breadth-first search shallow. Half of the
// searches therefore follow each deviation to its end instead.
Model DrawBounds(Capabilities can, Random& random) {
  Model bounds = DefaultModel();
  bounds.budget[static_cast<size_t>(Budget::kTimeouts)] = 1;
  for (int i = 0; i < 3; ++i) ++bounds.budget[random.Below(kBudgets)];
  bounds.propose_anywhere = random.Below(2);
  const bool is_fast = can.Has(Capability::kValues);
  if (random.Below(2) == 0 || !is_fast) {
    bounds.deviations = is_fast ? 3 : 2;
    bounds.in_flight = 32;
  }
  (void)FitBounds(bounds, can);
  return bounds;
}

void AddSearch(Exploration one, DrawnSearches& all) {
  ExploreCounts& sum = all.total.counts;
  for (const auto field :
       {&ExploreCounts::states, &ExploreCounts::waiting,
        &ExploreCounts::transitions, &ExploreCounts::applied,
        &ExploreCounts::skipped, &ExploreCounts::beyond,
        &ExploreCounts::settled, &ExploreCounts::with_node_names}) {
    sum.*field += one.counts.*field;
  }
  sum.with_all_names += one.counts.with_all_names;
  sum.depth = std::max(sum.depth, one.counts.depth);
  sum.bytes = std::max(sum.bytes, one.counts.bytes);
  sum.leader_terms |= one.counts.leader_terms;
  sum.used_budgets |= one.counts.used_budgets;
  all.total.elections = std::max(all.total.elections, one.elections);
  all.total.commits = std::max(all.total.commits, one.commits);
  all.total.milestones += one.milestones;
  all.total.depth_bound |= one.depth_bound;
  all.total.coverage.Merge(one.coverage);
  all.total.terms_lifted |= one.terms_lifted;
  if (!one.why_capped.empty()) all.total.why_capped = one.why_capped;
  all.total.trace = std::move(one.trace);
  if (one.end == Exploration::End::kAll) ++all.complete;
  if (!one.reason.empty()) all.total.reason = one.reason;
}

raft::Result<void> SearchSeed(const FromRuns& from, const Model& bounds,
                              const ExploreOptions& options,
                              DrawnSearches& all) {
  Random random(from.first_seed + all.seeds++);
  std::vector<Trace> runs;
  std::vector<Occurrence> occurrences;
  const Capabilities can =
      BackendOf(from.like)->capabilities(ClusterOf(from.like).settings);
  const bool is_fast = can.Has(Capability::kValues);
  size_t attempts = 0;
  while (runs.size() < (is_fast ? kRunsPerStart : kSlowRunsPerStart) ||
         occurrences.empty()) {
    if (++attempts > kRunsPerStartMax) {
      return raft::Fail(
          raft::ErrorCode::kBadConfig,
          "--from-runs: no run of at most 8 nodes reaches a coverage goal");
    }
    raft::Result<Trace> drawn =
        from.run(from.like, from.pinned, random.Next(),
                 is_fast ? kStepsPerRun : kStepsPerSlowRun);
    if (!drawn) return std::unexpected(drawn.error());
    Trace& run = *drawn;
    all.run_actions += run.actions.size();
    if (run.violation) {
      all.violation_in_run = true;
      all.total.trace = std::move(run);
      return {};
    }
    if (run.setup.total() > kMostNodes) continue;
    AddOccurrences(run, runs.size(), occurrences);
    runs.push_back(std::move(run));
  }
  const Occurrence rare = DrawRarest(std::move(occurrences), random);
  ++all.starts_by_goal[std::string(invariants::Name(rare.goal))];
  const uint64_t before =
      random.Below(std::min(rare.step, kActionsBeforeGoalMax) + 1);
  const auto model =
      StartFrom(DrawsBounds(bounds) ? DrawBounds(can, random) : bounds,
                runs[rare.run], rare.step - before);
  if (!model) return std::unexpected(model.error());
  auto found = Explore(*model, options);
  if (!found) return std::unexpected(found.error());
  AddSearch(*std::move(found), all);
  return {};
}

}  // namespace

raft::Result<DrawnSearches> ExploreFromRuns(
    const FromRuns& from, const Model& bounds, const ExploreOptions& options,
    const std::function<void(const ExploreCounts&)>& watch) {
  DrawnSearches all;
  Exploration& total = all.total;
  Limits limits(options);
  while (all.seeds < from.seeds && !total.trace) {
    const uint64_t used = total.counts.transitions + all.run_actions;
    if (const char* reason = limits.Reached(0, used, /*is_first=*/true)) {
      total.reason = reason;
      break;
    }
    ExploreOptions rest = WithLimitsLeft(options, used, limits.Seconds());
    if (rest.states == 0) rest.states = kStatesPerStart;
    if (auto searched = SearchSeed(from, bounds, rest, all); !searched) {
      if (searched.error().code != raft::ErrorCode::kStopped) {
        return std::unexpected(searched.error());
      }
      total.reason = searched.error().Text();
      break;
    }
    total.counts.seconds = limits.Seconds();
    watch(total.counts);
  }
  if (total.trace) {
    total.end = Exploration::End::kFell;
    total.reason.clear();
  } else if (total.reason.empty()) {
    total.end = Exploration::End::kAll;
  }
  return all;
}

}  // namespace harness

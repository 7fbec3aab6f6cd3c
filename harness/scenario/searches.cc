#include "harness/scenario/searches.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "harness/explore/explore.h"
#include "harness/explore/scope.h"
#include "harness/explore/start/start.h"
#include "harness/node_sim/test_search.h"
#include "harness/scenario/open_cluster.h"
#include "harness/trace/watchdog.h"

namespace harness::scenario {
namespace {

// A search has its own backend, so that the scenario can continue afterwards.
raft::Result<void> Reopen(const ClusterOptions& cluster, Trace& trace) {
  const raft::Result<Trace> opened = OpenCluster(cluster);
  if (!opened) return std::unexpected(opened.error());
  opened->backend->properties = trace.backend->properties;
  trace.backend = opened->backend;
  return {};
}

std::vector<std::string> AssignmentsOf(const ExploreBounds& bounds) {
  std::vector<std::string> set;
  for (const auto& [name, value] : {std::pair("timeouts", bounds.timeouts),
                                    {"beats", bounds.beats},
                                    {"proposals", bounds.proposals},
                                    {"reads", bounds.reads},
                                    {"crashes", bounds.crashes},
                                    {"deviations", bounds.deviations},
                                    {"depth", bounds.depth}}) {
    set.push_back(fmt::format("{}={}", name, value));
  }
  set.insert(set.end(), bounds.set.begin(), bounds.set.end());
  return set;
}

raft::Result<Model> ModelOf(const std::vector<std::string>& set,
                            const Trace& start) {
  Model model = DefaultModel();
  for (const std::string& one : set) {
    if (std::ranges::count(Bounds(), one.substr(0, one.find('=')),
                           &Bound::name) == 0) {
      return raft::Fail(
          raft::ErrorCode::kBadConfig,
          fmt::format("'{}' sets no bound of the model checker", one));
    }
    if (auto done = Set(model, one); !done)
      return std::unexpected(done.error());
  }
  return StartFrom(model, start, start.actions.size());
}

void ShowExploreProgress(const ExploreCounts& counts, double& shown_at) {
  constexpr double kIntervalSeconds = 5;
  if (counts.seconds < shown_at + kIntervalSeconds) return;
  shown_at = counts.seconds;
  fmt::print(stderr, "Explore: {:.0f} s, {} states, depth {}\n", counts.seconds,
             counts.states, counts.depth);
}

}  // namespace

SimulationResult FuzzFrom(Trace start, const ClusterOptions& cluster,
                          const FuzzOptions& options,
                          const std::string& directory) {
  SimulationResult result;
  if (auto opened = Reopen(cluster, start); !opened)
    return WithError(result, opened.error());
  RunSpec run;
  run.pinned = cluster.set;
  run.settings = ClusterOf(start).settings;
  run.from = std::make_shared<Trace>(start);
  const SimulationOptions search = {
      .seed = options.seed,
      .runs = options.runs,
      .steps = options.steps,
      .watchdog_seconds = options.watchdog_seconds,
      .out = directory,
      .vary = options.vary,
      .allow_constant_results = options.allow_constant_results};
  ConcludeSearch(SearchInTest(start.backend, run, search, result), search,
                 result);
  return result;
}

SimulationResult ExploreFrom(Trace start, const ClusterOptions& cluster,
                             const ExploreBounds& bounds,
                             const std::string& directory) {
  SimulationResult result;
  if (auto opened = Reopen(cluster, start); !opened)
    return WithError(result, opened.error());
  Watchdog watchdog({.folder = FailureDirectory(directory),
                     .limit_option = "watchdog_seconds",
                     .advice = "",
                     .limits_only_actions = true});
  watchdog.Watch("the search", "Explore with the same bounds",
                 bounds.watchdog_seconds.value_or(DefaultWatchdogSeconds(0)));
  const std::vector<std::string> set = AssignmentsOf(bounds);
  const raft::Result<Model> model = ModelOf(set, start);
  if (!model) return WithError(result, model.error());
  ExploreOptions options = {.states = bounds.states_max};
  LiftDefaultCaps(set, options);
  double shown_at = 0;
  const raft::Result<Exploration> found =
      Explore(*model, options, [&](const ExploreCounts& counts) {
        ShowExploreProgress(counts, shown_at);
      });
  if (!found) return WithError(result, found.error());
  result.actions = found->counts.transitions;
  SearchRecord record = BeginRecord(*start.backend, ClusterOf(start), {});
  if (result.actions == 0)
    record.doubts.emplace_back("the bounds allow no action");
  RecordExploration(*model, {set}, *found, record);
  if (!record.stopped.empty()) {
    record.stopped += fmt::format(
        " after {} states; lower a bound, set `depth`, or raise `states_max`",
        found->counts.states);
  }
  if (const Trace trace = found->trace.value_or(Trace()); trace.violation) {
    ReportViolation(trace, *trace.violation, {.out = directory}, result);
  }
  Conclude(record, result);
  if (result) {
    fmt::print(stderr, "\nNo violation in all {} states within the bounds.\n",
               found->counts.states);
  }
  return result;
}

}  // namespace harness::scenario

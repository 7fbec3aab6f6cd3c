#include "harness/scenario/searches.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "harness/action/check_properties.h"
#include "harness/explore/explore.h"
#include "harness/explore/scope.h"
#include "harness/explore/start/start.h"
#include "harness/node_sim/test_search.h"
#include "harness/scenario/open_cluster.h"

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

raft::Result<Model> ModelOf(const ExploreBounds& bounds, const Trace& start) {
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

// The model checker keeps no record of a run, so the conditions count
// themselves.
void CountSometimes(Backend& backend, std::map<std::string, uint64_t>& counts) {
  for (UserProperty& property : backend.properties) {
    if (property.always) continue;
    property.holds = [holds = property.holds, &count = counts[property.name]](
                         const ClusterStatus& members) {
      const bool held = holds(members);
      count += held ? 1 : 0;
      return held;
    };
  }
}

std::string WhyUndecided(const Model& model, const Exploration& found) {
  if (found.end == Exploration::End::kUndecided)
    return found.reason + "; lower a bound, set `depth`, or raise `states_max`";
  if (found.counts.transitions == 0) return "the bounds allow no action";
  return WhyVacuous(model, found);
}

}  // namespace

SimulationResult FuzzFrom(Trace start, const ClusterOptions& cluster,
                          const FuzzOptions& options,
                          const std::string& directory) {
  SimulationResult result;
  if (auto opened = Reopen(cluster, start); !opened)
    return WithError(result, opened.error());
  RunSpec run;
  run.from = std::make_shared<Trace>(start);
  SearchInTest(start.backend, run,
               {.seed = options.seed,
                .runs = options.runs,
                .steps = options.steps,
                .out = directory,
                .vary = options.vary},
               result);
  if (!result || result.undecided == 0) return result;
  return WithError(
      result, {raft::ErrorCode::kBadConfig,
               "undecided: a history was too hard to check; lower `steps`"});
}

SimulationResult ExploreFrom(Trace start, const ClusterOptions& cluster,
                             const ExploreBounds& bounds,
                             const std::string& directory) {
  SimulationResult result;
  if (auto opened = Reopen(cluster, start); !opened)
    return WithError(result, opened.error());
  CountSometimes(*start.backend, result.sometimes);
  const raft::Result<Model> model = ModelOf(bounds, start);
  if (!model) return WithError(result, model.error());
  const raft::Result<Exploration> found =
      Explore(*model, {.states = bounds.states_max});
  if (!found) return WithError(result, found.error());
  result.actions = found->counts.transitions;
  if (const Trace trace = found->trace.value_or(Trace()); trace.violation) {
    ReportViolation(trace, *trace.violation, {.out = directory}, result);
    return result;
  }
  if (const std::string why = WhyUndecided(*model, *found); !why.empty()) {
    return WithError(result, {raft::ErrorCode::kBadConfig,
                              fmt::format("undecided after {} states: {}",
                                          found->counts.states, why)});
  }
  fmt::print(stderr, "No violation in all {} states within the bounds.\n",
             found->counts.states);
  for (const std::string& line : RestrictionsOfBounds(*model, *found))
    fmt::print(stderr, "  {}\n", line);
  for (const auto& [name, count] : result.sometimes) {
    const std::string goal = std::string(kUserGoalPrefix) + name;
    fmt::print(stderr, "  {}: {}\n", goal,
               count == 0 ? "not reached" : "reached");
    if (count == 0) result.not_reached.push_back(goal);
  }
  return result;
}

}  // namespace harness::scenario

// Every strategy makes the threaded node work.
#include "harness/strategy/strategies.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/host.h"
#include "harness/action/named/node_faults.h"
#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/service_workload.h"
#include "harness/run/guide/guide.h"
#include "harness/run/run.h"

namespace harness {
namespace {

struct Beginning {
  bool commits = false;
  bool is_cold = false;  // A client called before the first election.
};

// Runs until the first command is committed.
Beginning Begin(Backend& backend, const StrategyRow& row, uint64_t seed) {
  Random random(seed);
  World world = backend.Start(backend.Draw({}, {}, random).value());
  const uint64_t steps = DefaultSteps(backend);
  const auto strategy = row.make(world.setup(), steps, random);
  Applier applier;
  Beginning run;
  for (uint64_t step = 0; step < steps && !run.commits; ++step) {
    Action action = strategy->Next(world);
    HostOf(world).Fit(world, action);
    EXPECT_FALSE(applier.Apply(world, action).has_value());
    run.commits = !HostOf(world).commands().empty();
    run.is_cold |= action.verb == Verb::kPropose &&
                   world.record.milestones.Count(
                       invariants::Milestone::kLeaderElected) == 0;
  }
  return run;
}

TEST(NodeStrategies, CommitACommandInMostRunsAndStartColdInSome) {
  constexpr int kRuns = 40;
  const auto backend =
      node_sim::OpenNodeBackend(node_sim::ServiceWorkloads()).value();
  int cold = 0;
  for (const StrategyRow& row : Strategies()) {
    int commits = 0;
    for (int seed = 1; seed <= kRuns; ++seed) {
      const Beginning run = Begin(*backend, row, seed);
      commits += run.commits ? 1 : 0;
      cold += run.is_cold ? 1 : 0;
    }
    EXPECT_GE(commits, kRuns / 2) << row.name;
  }
  EXPECT_GE(cold, kRuns / 2);
}

Runner RunnerOfTheNode() {
  return Runner(
      [] { return node_sim::OpenNodeBackend(node_sim::ServiceWorkloads()); });
}

// Returns the named faults and calls of some lively runs.
std::set<std::string_view> DrawnNames(const std::vector<std::string>& pinned,
                                      uint64_t runs) {
  Runner runner = RunnerOfTheNode();
  RunSpec spec;
  spec.shortens = spec.keeps_actions = true;
  spec.strategy = kLively;
  spec.pinned = pinned;
  std::set<std::string_view> names;
  for (uint64_t seed = 1;
       seed <= runs && names.size() < NodeFaults().rows.size(); ++seed) {
    spec.seed = seed;
    const RunResult run = runner.Run(spec).value();
    EXPECT_FALSE(run.violation.has_value()) << seed;
    for (const Action& action : run.actions) {
      if (const NamedAction* row = NodeFaults().Find(action))
        names.insert(row->name);
    }
  }
  return names;
}

TEST(NodeStrategies, LivelyRunsHaveEveryFaultAndCallAtEachSize) {
  for (const std::string size : {"nodes=1", "nodes=2", "nodes=5"}) {
    const std::set<std::string_view> names = DrawnNames({size}, 300);
    for (const NamedAction& row : NodeFaults().rows) {
      EXPECT_TRUE(names.contains(row.name)) << size << " " << row.name;
    }
  }
}

TEST(NodeStrategies, LivelyRunsLeaveOutWhatIsSwitchedOff) {
  const auto names = DrawnNames({"damage=0", "other_calls=0"}, 60);
  EXPECT_TRUE(names.contains("file_fault"));
  for (const auto* name : {"flip_file_bit", "damage_two_files", "capture"}) {
    EXPECT_FALSE(names.contains(name)) << name;
  }
}

TEST(NodeStrategies, AGuidedSearchStrikesRareFileSitesAndItsRunsRepeat) {
  Runner runner = RunnerOfTheNode();
  Guide guide;
  FileSiteCounts sites;
  for (uint64_t seed = 1; seed <= 250; ++seed) {
    RunSpec spec;
    spec.seed = seed;
    spec.shortens = spec.keeps_actions = spec.guided = true;
    spec.parent = guide.Select(seed);
    const RunResult run = runner.Run(spec).value();
    guide.Add(run);
    for (const auto& [site, counts] : run.file_sites) {
      sites[site].calls += counts.calls;
      sites[site].struck += counts.struck;
    }
    if (spec.parent == nullptr || seed % 10 != 0) continue;
    spec.parent =
        std::make_shared<RunRecipe>(ParseRecipe(ToText(*spec.parent)).value());
    EXPECT_EQ(RunnerOfTheNode().Run(spec).value().actions, run.actions) << seed;
  }
  SiteCounts all;
  SiteCounts rare;
  for (const auto& [site, counts] : sites) {
    all.calls += counts.calls;
    all.struck += counts.struck;
  }
  for (const auto& [site, counts] : sites) {
    if (counts.calls * 500 > all.calls) continue;
    rare.calls += counts.calls;
    rare.struck += counts.struck;
  }
  // Counting operations would give them their share of the calls.
  EXPECT_GT(rare.struck * all.calls, 3 * rare.calls * all.struck);
}

}  // namespace
}  // namespace harness

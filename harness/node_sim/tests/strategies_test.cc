// Every strategy makes the threaded node work.
#include "harness/strategy/strategies.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "harness/action/apply.h"
#include "harness/action/host.h"
#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/service_workload.h"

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

}  // namespace
}  // namespace harness

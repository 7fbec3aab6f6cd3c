// Calls one entry point of the library, for harness/entry_points_test.py.
//
//   library_entry Simulate|Isolate [SEED]
//   library_entry ReplayTrace FILE
//   library_entry Fuzz|Explore [ADAPTER]
#include <string>

#include "harness/node_sim/simulation.h"
#include "harness/scenario/scripted_cluster.h"

namespace {

constexpr double kWatchdogSeconds = 0.5;

harness::SimulationResult Call(const std::string& entry,
                               const std::string& argument) {
  const harness::Workload workload = harness::SimulatedWorkload();
  // Only the incomplete snapshot needs queries, and it needs more runs.
  const uint64_t runs = workload.query ? 100 : 4;
  if (entry == "ReplayTrace") return harness::ReplayTrace(workload, argument);
  if (entry == "Simulate" || entry == "Isolate") {
    return harness::Simulate(
        workload, {.seed = argument.empty() ? 1 : std::stoull(argument),
                   .runs = argument.empty() ? runs : 1,
                   .steps = 400,
                   .set = {"snapshot_every=1"},
                   .minimize_seconds = 0.1,
                   .watchdog_seconds = kWatchdogSeconds,
                   .out = "out",
                   .isolate = entry == "Isolate"});
  }
  harness::ClusterOptions options = {
      .nodes = 1, .subject = argument, .out = "out"};
  if (argument.empty()) {
    options.workload = workload;
    options.set = {"snapshot_every=1", "keys=1"};
  }
  harness::ScriptedCluster cluster(options, "entry");
  cluster.Elect(1);
  if (!argument.empty() && !workload.properties.empty()) {
    cluster.Always("few commits", [](const harness::ClusterStatus& all) {
      return all[0].commit < 3;
    });
  }
  if (entry == "Fuzz")
    return cluster.Fuzz({.runs = runs, .watchdog_seconds = kWatchdogSeconds});
  harness::ExploreBounds bounds = {.proposals = 2};
  if (workload.query && argument.empty())
    bounds = {.timeouts = 1, .proposals = 1, .reads = 1, .crashes = 1};
  bounds.deviations = 3;
  bounds.watchdog_seconds = kWatchdogSeconds;
  return cluster.Explore(bounds);
}

}  // namespace

int main(int argc, char** argv) {
  return Call(argv[1], argc > 2 ? argv[2] : "") ? 0 : 1;
}

#include "harness/run/random_run.h"

#include <utility>

#include "harness/action/crash/isolation.h"
#include "harness/run/run.h"
#include "harness/trace/replay.h"

namespace harness {

raft::Result<Trace> TraceOfRandomRun(const Trace& like,
                                     std::span<const std::string> pinned,
                                     uint64_t seed, uint64_t steps) {
  RunSpec spec;
  spec.seed = seed;
  spec.steps = steps;
  spec.settles = false;
  spec.keeps_actions = true;
  spec.pinned.assign(pinned.begin(), pinned.end());
  spec.settings = ClusterOf(like).settings;
  spec.settings.options.clear();
  Trace trace;
  trace.backend = BackendOf(like);
  Random random(seed);
  const raft::Result<Cluster> cluster =
      DrawCluster(*trace.backend, spec, random);
  if (!cluster) return std::unexpected(cluster.error());
  SetCluster(trace, *cluster);
  World world = StartIsolated(*trace.backend, *cluster, [&](World& own) {
    (void)Runner().RunIn(own, spec, random, nullptr);
  });
  // Only a named strategy can be refused.
  RunResult result = Runner().RunIn(world, spec, random, nullptr).value();
  trace.strategy = result.strategy;
  trace.seed = seed;
  trace.actions = std::move(result.actions);
  if (result.violation) Confirm(trace, *result.violation);
  if (const auto& error = trace.backend->error())
    return std::unexpected(*error);
  return trace;
}

}  // namespace harness

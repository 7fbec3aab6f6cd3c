// Prints corpus/golden_node.txt: for some seeds of the threaded node and then
// of whole servers, the last fingerprint of the run and a hash of its coverage
// counts. An argument replaces the number of seeds of servers. Exits with code
// 1 at a violation.
#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <iostream>
#include <string>

#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/service_workload.h"
#include "harness/backends/server/server_backend.h"
#include "harness/run/run.h"
#include "harness/world/random.h"
#include "harness/world/world.h"
#include "invariants/milestones.h"
#include "raft/base/fingerprint.h"

namespace harness {
namespace {

constexpr uint64_t kSeeds = 64;
constexpr uint64_t kServerSeeds = 12;

bool PrintRun(Backend& backend, uint64_t seed) {
  RunSpec spec;
  spec.seed = seed;
  Random random(seed);
  const auto cluster = backend.Draw({}, {}, random).value();
  World world = backend.Start(cluster);
  const RunResult result = Runner().RunIn(world, spec, random, nullptr).value();
  if (result.violation) {
    fmt::print(stderr, "`run --set drive={} --seed {}` violates {}\n",
               cluster.setup.drive, seed, result.violation->invariant);
    return false;
  }
  raft::Fingerprint counts;
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto goal = static_cast<invariants::Milestone>(i);
    if (const uint64_t count = result.record.milestones.Count(goal)) {
      counts.Add(count);
    }
  }
  fmt::print("{} {:016x} {:016x}\n", seed, world.GetFingerprint(),
             counts.Get());
  return true;
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) try {
  namespace node_sim = harness::node_sim;
  const auto backend =
      node_sim::OpenNodeBackend(node_sim::ServiceWorkloads()).value();
  for (uint64_t seed = 1; seed <= harness::kSeeds; ++seed) {
    if (!harness::PrintRun(*backend, seed)) return 1;
  }
  const auto servers = harness::server_sim::OpenServerBackend();
  const uint64_t seeds =
      argc > 1 ? std::stoull(argv[1]) : harness::kServerSeeds;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    if (!harness::PrintRun(*servers, seed)) return 1;
  }
} catch (const std::exception& error) {
  std::cerr << "cannot run the node: " << error.what() << '\n';
  return 2;
}

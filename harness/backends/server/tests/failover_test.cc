// Failover is random, so its distribution is checked on fixed seeds.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/backends/server/actions.h"
#include "harness/backends/server/server_backend.h"

namespace harness::server_sim {
namespace {

// With --config=statistics, the tests run enough seeds to check their rates.
const bool checks_statistics = std::getenv("RAFTPROOF_STATISTICS") != nullptr;

TEST(Failover, TakesLittleMoreThanAnElectionTimeout) {
  const std::shared_ptr<Backend> backend = OpenServerBackend();
  const std::vector<std::string> pinned = {
      "phase=load",      "state_kb=0",        "reads_per_s=0",
      "write_percent=5", "link_kb_per_s=250", "writes_per_s=40",
      "rtt_ms=10",       "fsync_ms=5"};
  std::vector<uint64_t> percents;
  const uint64_t seeds = checks_statistics ? 60 : 4;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    Random random(seed);
    World world = backend->Start(backend->Draw({}, pinned, random).value());
    world.wants_notes = false;
    for (uint64_t nth = 0; nth < 5; ++nth) {
      const auto violation = Applier().Apply(
          world, {.verb = Verb::kFail,
                  .nth = nth,
                  .option = std::to_underlying(Fault::kLeaderDies)});
      if (violation) FAIL() << violation->evidence;
    }
    for (const auto& [name, value] : VirtualTimeOf(world)->measurements()) {
      if (name == "failover, % of an election timeout")
        percents.push_back(value);
    }
  }
  ASSERT_EQ(percents.size(), 5 * seeds);
  if (!checks_statistics) return;
  std::ranges::sort(percents);
  fmt::print("median {}%, 99th percentile {}%\n", percents[150], percents[297]);
  EXPECT_LE(percents[150], 160U);
  EXPECT_LE(percents[297], 400U);
}

}  // namespace

}  // namespace harness::server_sim

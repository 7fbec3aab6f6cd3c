#include "harness/backends/server/checks/resource_levels.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "raft/base/payload.h"

namespace harness::server_sim {
namespace {

using Sample = Timeline::Sample;

using Level = std::function<uint64_t(uint64_t)>;

// Returns the violation if member 2 has `level(requests)` of `field`.
invariants::Violation ViolationOf(uint64_t Sample::* field,
                                  const Level& level) {
  invariants::Milestones goals;
  std::vector<std::string> notes;
  server_sim::Run run({.setup = {}, .link_kb_per_s = 1});
  run.events.Attach(goals, notes);
  ResourceLevels levels(run);
  for (uint64_t requests = 200, end = 2000;; requests += 200) {
    for (NodeId id = 1; id <= run.settings.setup.nodes; ++id) {
      Sample sample = {.heap_bytes = 100'000};
      if (id == 2) sample.*field += level(requests);
      levels.Add(id, sample);
    }
    if (requests != end) continue;
    levels.Counter(1, "terms") = requests;
    levels.Counter(2, "timeouts") = requests / 100;
    levels.Counter(2, "snapshots") = std::min<uint64_t>(requests, 5000);
    levels.EndPeriod(requests);
    if (end > 2000 && !levels.IsInDoubt()) break;
    end *= 2;
  }
  return run.events.violation().value_or(invariants::Violation());
}

std::string VerdictOn(uint64_t Sample::* field, const Level& level) {
  return ViolationOf(field, level).key;
}

TEST(ResourceLevels, ListsTheMembersCountersThatGrewInEveryPeriod) {
  const std::string evidence =
      ViolationOf(&Sample::timers, [](uint64_t n) { return n / 100; }).evidence;
  EXPECT_TRUE(evidence.ends_with("grew with it: 140 timeouts")) << evidence;
}

TEST(ResourceLevels, NamesTheResourceThatGrows) {
  const auto slowly = [](uint64_t requests) { return requests / 500; };
  EXPECT_EQ(VerdictOn(&Sample::connections, slowly), "connections_grow");
  EXPECT_EQ(VerdictOn(&Sample::timers, slowly), "timers_grow");
  EXPECT_EQ(VerdictOn(&Sample::files, slowly), "files_grow");
  EXPECT_EQ(VerdictOn(&Sample::heap_bytes, [](uint64_t n) { return 8 * n; }),
            "heap_grows");
  EXPECT_EQ(VerdictOn(&Sample::heap_blocks, [](uint64_t n) { return n / 50; }),
            "heap_grows");
}

TEST(ResourceLevels, FindsABufferWhoseCapacityDoubles) {
  EXPECT_EQ(VerdictOn(&Sample::heap_bytes,
                      [](uint64_t n) { return std::bit_ceil(50 * n); }),
            "heap_grows");
}

TEST(ResourceLevels, AcceptsACacheThatFillsLateAndWorkInFlight) {
  EXPECT_EQ(
      VerdictOn(&Sample::heap_bytes,
                [](uint64_t n) { return 100 * std::min<uint64_t>(n, 7000); }),
      "");
  EXPECT_EQ(VerdictOn(&Sample::heap_bytes,
                      [](uint64_t n) { return n % 1000 == 0 ? 100 * n : 0; }),
            "");
}

TEST(HeapLedger, CountsWhatAMemberHoldsAndNothingElse) {
  HeapLedger ledger;
  const HeapLedger::Counting counting(ledger);
  std::vector<std::string> blocks;
  blocks.reserve(2);
  raft::Payload payload;
  const std::string data(200, 'x');
  {
    const HeapOwner member(1, "a");
    blocks.emplace_back(1000, 'x');
    const HeapOwner harness;
    blocks.emplace_back(5000, 'x');
  }
  EXPECT_NEAR(static_cast<double>(ledger.bytes(1)), 1000, 16);
  EXPECT_TRUE(
      ledger.DescribeNewBlocks(1, 0).ends_with("allocated by the thread a"));
  blocks.clear();
  EXPECT_EQ(ledger.bytes(1), 0U);
  {
    const HeapOwner member(2, "b");
    payload = raft::Payload(data);
  }
  EXPECT_GE(ledger.bytes(2), data.size());
  payload = {};
  EXPECT_EQ(ledger.bytes(2), 0U);
}

}  // namespace
}  // namespace harness::server_sim

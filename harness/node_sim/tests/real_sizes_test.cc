// State machines with large snapshots, commands and results, and long runs.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"
#include "harness/trace/trace.h"
#include "raft/base/payload.h"
#include "raft/cluster/state_machine.h"

namespace harness {
namespace {

using testing::HasSubstr;

struct Sizes {
  size_t snapshot = 20;
  size_t command = 1;
  size_t result = 1;
};

std::string Padded(std::string text, size_t bytes) {
  text.resize(std::max(text.size(), bytes), ' ');
  return text;
}

// Keeps a hash of its commands. With empty snapshots it has no state.
class Digest final : public raft::StateMachine {
 public:
  explicit Digest(const Sizes& sizes) : sizes_(sizes) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    const uint64_t hash = (hash_ * 31) + entry.data.Hash();
    if (sizes_.snapshot != 0) hash_ = hash;
    return Padded(std::to_string(hash), sizes_.result);
  }
  raft::Result<std::string> Changed(const raft::Entry&,
                                    const raft::MembershipChange&) override {
    return "";
  }
  std::string Query(std::string_view) override {
    return Padded(std::to_string(hash_), sizes_.result);
  }
  Picture TakePicture() override {
    return Bytes([hash = hash_, bytes = sizes_.snapshot] {
      return bytes == 0 ? "" : Padded(std::to_string(hash), bytes);
    });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    hash_ = std::stoull("0" + std::string(from.data.view().substr(0, 20)));
    return {};
  }

 private:
  const Sizes sizes_;
  uint64_t hash_ = 0;
};

Workload Digesting(const Sizes& sizes) {
  return {.make = [sizes] { return std::make_unique<Digest>(sizes); },
          .command =
              [sizes](Draw& draw) {
                return Padded(std::to_string(draw.Below(10)), sizes.command);
              },
          .query = [](Draw&) { return "hash"; }};
}

bool IsAtFullSize() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe)
  return std::getenv("RAFTPROOF_STATISTICS") != nullptr;
}

bool Misses(const SimulationResult& result, std::string_view goal) {
  return std::ranges::count(result.not_reached, goal) != 0;
}

class AnySize : public testing::TestWithParam<Sizes> {};
INSTANTIATE_TEST_SUITE_P(
    , AnySize,
    testing::Values(Sizes{.snapshot = 0}, Sizes{.snapshot = 8'000},
                    Sizes{.snapshot = 200'000}, Sizes{.command = 100'000},
                    Sizes{.result = 200'000}),
    [](const auto& info) {
      return fmt::format("snapshot{}command{}result{}", info.param.snapshot,
                         info.param.command, info.param.result);
    });

TEST_P(AnySize, ACorrectStateMachinePasses) {
  for (uint64_t i = 0; i < (IsAtFullSize() ? 5 : 1); ++i) {
    SimulationOptions options = {.seed = 1 + (i * 1000)};
    if (!IsAtFullSize()) options.runs = 12;
    EXPECT_TRUE(Simulate(Digesting(GetParam()), options));
  }
}

TEST(LargeState, SomeNodeInstallsASnapshotOf2Megabytes) {
  const SimulationResult result =
      Simulate(Digesting({.snapshot = 2'000'000}), {.runs = 20});
  EXPECT_TRUE(result);
  EXPECT_FALSE(Misses(result, "snapshot installed"));
}

TEST(LargeState, ASnapshotAboveTheDefaultChunkSizeIsSentInChunks) {
  const SimulationResult result =
      Simulate(Digesting({.snapshot = 4'200'000}),
               {.runs = 18,
                .steps = 300,
                .set = {"snapshot_chunk_bytes=4194304", "identity=checked",
                        "snapshot_every=1", "log_kept=0", "log_kept_max=0"},
                .only = "clusters"});
  EXPECT_TRUE(result);
  EXPECT_FALSE(Misses(result, "snapshot installed"));
}

// Each transfer has 400 chunks.
TEST(LargeState, ATransferThatAdvancesIsProgress) {
  const SimulationResult result =
      Simulate(Digesting({.snapshot = 16'000}),
               {.runs = IsAtFullSize() ? 300U : 20U,
                .steps = 600,
                .set = {"snapshot_chunk_bytes=40", "identity=checked",
                        "snapshot_every=1", "log_kept=0", "log_kept_max=0"}});
  EXPECT_TRUE(result);
  EXPECT_FALSE(Misses(result, "snapshot installed"));
}

TEST(LargeState, ATraceRecordsTheScaledLimits) {
  Workload workload = Digesting({.snapshot = 8'000, .command = 1'000});
  workload.properties = {Always("false", [](const auto&) { return false; })};
  std::set<std::string> chosen;
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    const std::string out = testing::TempDir();
    (void)Simulate(workload, {.seed = seed,
                              .runs = 1,
                              .minimize_seconds = 1e-9,
                              .out = out,
                              .only = "clusters"});
    const Trace trace =
        ReadTrace(fmt::format("{}/user_property-{}.textproto", out, seed))
            .value();
    for (const auto& [name, value] : ClusterOf(trace).settings.options)
      chosen.insert(fmt::format("{}={}", name, value));
  }
  EXPECT_TRUE(chosen.contains("snapshot_chunk_bytes=1280"));
  EXPECT_FALSE(chosen.contains("snapshot_chunk_bytes=40"));
  EXPECT_TRUE(chosen.contains("snapshot_log_bytes_min=6400"));
}

// Numbers its distinct commands. Its snapshot has a narrow count.
class Numbers final : public raft::StateMachine {
 public:
  explicit Numbers(size_t count_max) : count_max_(count_max) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    seen_.insert(std::stoull(std::string(entry.data.view())));
    return std::to_string(seen_.size());
  }
  raft::Result<std::string> Changed(const raft::Entry&,
                                    const raft::MembershipChange&) override {
    return "";
  }
  std::string Query(std::string_view) override { return ""; }
  Picture TakePicture() override {
    std::string text;
    size_t left = seen_.size() % count_max_;
    for (auto one = seen_.begin(); left-- > 0; ++one)
      text += fmt::format("{:10}", *one);
    return Bytes([text] { return text; });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    seen_.clear();
    for (size_t at = 0; at < from.data.size(); at += 10)
      seen_.insert(std::stoull(std::string(from.data.view().substr(at, 10))));
    return {};
  }

 private:
  const size_t count_max_;
  std::set<uint64_t> seen_;
};

Workload Numbering(size_t count_max) {
  return {.make = [count_max] { return std::make_unique<Numbers>(count_max); },
          .command =
              [](Draw& draw) { return std::to_string(draw.Below(1 << 30)); }};
}

TEST(LongRuns, AreInEveryDefaultSearch) {
  for (uint64_t seed = 1; seed < 3000; seed += 1000) {
    const SimulationResult found = Simulate(
        Numbering(2048),
        {.seed = seed, .minimize_seconds = 1e-9, .out = testing::TempDir()});
    EXPECT_THAT(found.evidence, HasSubstr("state is missing"));
  }
}

TEST(LongRuns, ShrinkAndAreFolded) {
  const SimulationResult found =
      Simulate(Numbering(256), {.out = testing::TempDir()});
  EXPECT_EQ(found.trace_actions, 258U);
  EXPECT_THAT(found.explanation, HasSubstr("\n  4-253. 250 more commands\n"));
  EXPECT_THAT(found.explanation, HasSubstr("257. snapshot and restore"));
  EXPECT_LT(std::ranges::count(found.explanation, '\n'), 15);
}

TEST(LongRuns, EqualCallsAreNamedOnce) {
  Workload workload = Digesting({});
  workload.command = [](Draw&) { return "tick"; };
  uint64_t hash = 0;
  for (int i = 0; i < 30; ++i)
    hash = (hash * 31) + raft::Payload("tick").Hash();
  workload.check = [hash](raft::StateMachine& machine) {
    return machine.Query("") != std::to_string(hash);
  };
  EXPECT_THAT(Simulate(workload, {.out = testing::TempDir()}).explanation,
              HasSubstr("  4-27. apply \"tick\", 24 times\n"));
}

}  // namespace
}  // namespace harness

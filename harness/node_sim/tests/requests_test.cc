// The requests of a trace: of a crash, and those that follow a result.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>

#include "harness/node_sim/simulation.h"
#include "harness/trace/trace.h"
#include "raft/cluster/state_machine.h"

namespace harness {
namespace {

using testing::HasSubstr;

// Sees each command, query and context.
using Inspector = std::function<void(std::string_view)>;

// Assigns an id to each new item, and counts the uses of each.
class Items final : public raft::StateMachine {
 public:
  explicit Items(Inspector inspect) : inspect_(std::move(inspect)) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    const std::string command(entry.data.view());
    inspect_(command);
    if (!command.starts_with("use ")) {
      std::string id = fmt::format("item{}", 7919 * (uses_.size() + 1));
      uses_[id] = 0;
      return id;
    }
    const auto item = uses_.find(command.substr(4));
    if (item == uses_.end()) return "unknown";
    ++item->second;
    return item->first;
  }
  raft::Result<std::string> Changed(
      const raft::Entry&, const raft::MembershipChange& change) override {
    inspect_(change.change.context.view());
    return "";
  }
  std::string Query(std::string_view query) override {
    inspect_(query);
    uint64_t most = 0;
    for (const auto& [id, uses] : uses_) most = std::max(most, uses);
    return std::to_string(most);
  }
  Picture TakePicture() override {
    std::string text;
    for (const auto& [id, uses] : uses_)
      text += fmt::format("{} {} ", id, uses);
    return Bytes([text] { return text; });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    uses_.clear();
    std::istringstream in{std::string(from.data.view())};
    for (std::string id; in >> id;) in >> uses_[id];
    return {};
  }

 private:
  const Inspector inspect_;
  std::map<std::string, uint64_t> uses_;
};

void Ignore(std::string_view /*request*/) {}

Inspector CrashAt(std::string fatal) {
  return [fatal = std::move(fatal)](std::string_view request) {
    if (request == fatal) std::raise(SIGSEGV);
  };
}

// `prefix` stands for the version of the generators.
Workload Itemizing(const Inspector& inspect, const std::string& prefix = "") {
  const auto draws = [&prefix](std::string_view kind) {
    return [text = prefix + std::string(kind)](Draw& draw) {
      return fmt::format("{} {}", text, draw.Below(5));
    };
  };
  return {.make = [inspect] { return std::make_unique<Items>(inspect); },
          .command = draws("new"),
          .query = draws("ask"),
          .change_context =
              [prefix](const raft::ConfChangeV2& change, Draw&) {
                return fmt::format("{}at {}", prefix, change.changes.size());
              }};
}

// A limit that ends the minimizer at once, where its replays would be slow.
constexpr double kAtOnce = 1e-9;

SimulationOptions InTempDir(SimulationOptions options) {
  options.out = testing::TempDir();
  return options;
}

TEST(Requests, TheTraceOfACrashOutlivesItsGenerators) {
  for (const std::string only : {"calls", "clusters"}) {
    for (const std::string fatal : {"new 3", "ask 3", "at 1"}) {
      SCOPED_TRACE(fmt::format("{} in {}", fatal, only));
      const SimulationResult found =
          Simulate(Itemizing(CrashAt(fatal)),
                   InTempDir({.minimize_seconds = only == "calls" ? 0 : kAtOnce,
                              .isolate = true,
                              .only = only}));
      ASSERT_EQ(found.invariant, "no_panic");
      EXPECT_EQ(ReplayTrace(Itemizing(CrashAt(fatal), "v2 "), found.trace_path)
                    .invariant,
                "no_panic");
    }
  }
}

TEST(Requests, AReplayDrawsNothingUnlessTheTraceIsStale) {
  const SimulationResult found =
      Simulate(Itemizing(CrashAt("new 3")), InTempDir({.isolate = true}));
  EXPECT_THAT(found.explanation, HasSubstr("1. apply \"new 3\""));
  Workload fixed = Itemizing(Ignore);
  fixed.command = [](Draw&) -> std::string { std::abort(); };
  EXPECT_TRUE(ReplayTrace(fixed, found.trace_path));

  // As up to release 0.8.0.
  Trace older = ReadTrace(found.trace_path).value();
  Cluster cluster = ClusterOf(older);
  std::erase_if(cluster.settings.inputs, [](const std::string& input) {
    return input.starts_with("command");
  });
  SetCluster(older, cluster);
  ASSERT_TRUE(WriteTrace(found.trace_path, older));
  const Workload changed = Itemizing(CrashAt("new 3"), "v2 ");
  EXPECT_THAT(ReplayTrace(changed, found.trace_path).error,
              HasSubstr("lacks the bytes of 1 request"));
  EXPECT_EQ(ReplayTrace(changed, found.trace_path, {.fail_if_stale = false})
                .stale_requests,
            1U);
  EXPECT_EQ(
      ReplayTrace(Itemizing(CrashAt("new 3")), found.trace_path).invariant,
      "no_panic");
}

TEST(Requests, TheTraceOfAFailedStartIsNotStaleAfterTheFix) {
  Workload fixed = Itemizing(Ignore);
  fixed.change_context = nullptr;
  Workload broken = fixed;
  broken.make = []() -> std::unique_ptr<raft::StateMachine> { std::abort(); };
  const SimulationResult found = Simulate(broken, InTempDir({.isolate = true}));
  EXPECT_EQ(found.invariant, "no_panic");
  EXPECT_TRUE(ReplayTrace(fixed, found.trace_path));
}

// Prints the result of a search that is not isolated, and exits with 7.
[[noreturn]] void SearchAndExit(const Inspector& bug,
                                const SimulationOptions& options) {
  const SimulationResult found = Simulate(Itemizing(bug), InTempDir(options));
  const SimulationResult replayed =
      ReplayTrace(Itemizing(bug, "v2 "), found.trace_path);
  fmt::print(stderr, "RESULT {} in {} actions, replayed: {}\n", found.invariant,
             found.trace_actions, replayed.invariant);
  std::_Exit(7);
}

TEST(RequestsDeathTest, ACrashAnExitAndAHangBecomeShortViolations) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(SearchAndExit(CrashAt("new 3"), {}), testing::ExitedWithCode(7),
              "RESULT no_panic in 1 actions, replayed: no_panic");
  EXPECT_EXIT(SearchAndExit(CrashAt("new 3"),
                            {.minimize_seconds = kAtOnce, .only = "clusters"}),
              testing::ExitedWithCode(7), "RESULT no_panic.*: no_panic");
  const auto exits = [](std::string_view request) {
    if (request == "ask 3") std::exit(0);  // NOLINT(concurrency-mt-unsafe)
  };
  EXPECT_EXIT(SearchAndExit(exits, {}), testing::ExitedWithCode(7),
              "RESULT no_panic in 1 actions, replayed: no_panic");
  const auto hangs = [](std::string_view request) {
    while (request == "new 3") pause();
  };
  EXPECT_EXIT(SearchAndExit(hangs, {.minimize_seconds = kAtOnce,
                                    .watchdog_seconds = 0.2}),
              testing::ExitedWithCode(7), "RESULT no_hang.*: no_hang");
}

TEST(RequestsDeathTest, ACrashThatDoesNotRecurStillFails) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto once = [] {
    return [first = getpid()](std::string_view) {
      if (getpid() == first) std::raise(SIGSEGV);
    };
  };
  EXPECT_EXIT(SearchAndExit(once(), {}), testing::ExitedWithCode(7),
              "in a new process did not(.|\n)*RESULT no_panic");
}

// No other generator could guess an id.
Workload UsingItems(uint64_t uses_max) {
  return {.make = [] { return std::make_unique<Items>(Ignore); },
          .command =
              [](Draw& draw) {
                const bool uses = draw.Below(3) == 0 &&
                                  draw.last_result().starts_with("item");
                return uses ? fmt::format("use {}", draw.last_result()) : "new";
              },
          .check =
              [uses_max](raft::StateMachine& items) {
                return std::stoull(items.Query("")) <= uses_max;
              }};
}

// In a cluster, responses can overtake each other. Calls alone cannot repeat
// that with new draws, and so keep the bytes.
TEST(Requests, ThoseThatFollowAResultShrinkAndReplay) {
  for (const std::string only : {"calls", "clusters"}) {
    int minimal = 0;
    for (uint64_t seed = 1; seed < 12'000; seed += 1000) {
      Workload workload = UsingItems(2);
      if (seed > 6000) workload.query = [](Draw&) { return "most"; };
      const SimulationResult found = Simulate(
          workload, {.seed = seed, .out = testing::TempDir(), .only = only});
      EXPECT_EQ(found.invariant, "workload_check");
      EXPECT_LE(found.trace_actions, 30U) << found.explanation;
      if (found.trace_actions == 4) ++minimal;
      workload.command = [](Draw&) { return "new"; };
      EXPECT_EQ(ReplayTrace(workload, found.trace_path).evidence,
                found.evidence);
    }
    EXPECT_GE(minimal, only == "calls" ? 12 : 6);
  }
}

TEST(Requests, AGeneratorSeesOnlyItsOwnClientsLastResponse) {
  for (const std::string only : {"calls", "clusters"}) {
    uint64_t seen = 0;
    Workload workload = UsingItems(UINT64_MAX);
    workload.command = [&seen](Draw& draw) {
      std::string own = fmt::format("new {}", draw.client());
      if (draw.last_request().empty()) {
        EXPECT_EQ(draw.last_result(), "");
      } else {
        EXPECT_EQ(draw.last_request(), own);
        EXPECT_THAT(draw.last_result(), testing::StartsWith("item"));
        ++seen;
      }
      return own;
    };
    EXPECT_TRUE(Simulate(workload, {.runs = 10, .only = only}));
    EXPECT_GT(seen, 160U);  // The measuring run has fewer.
  }
}

}  // namespace
}  // namespace harness

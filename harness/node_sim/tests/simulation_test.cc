#include "harness/node_sim/simulation.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "harness/node_sim/workload.h"
#include "harness/trace/regression.h"
#include "harness/trace/trace.h"
#include "invariants/linearizability/history.h"
#include "invariants/linearizability/model.h"
#include "invariants/linearizability/values.h"
#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

// clang-tidy 19 overlooks assignments to several variables of these tests.
// NOLINTBEGIN(misc-const-correctness)
namespace harness {
namespace {

// Returns the next count, or fails in its own way.
using Increment = std::function<raft::Result<int64_t>(int64_t count)>;

// Every command returns the count before it.
class Counter final : public raft::StateMachine {
 public:
  explicit Counter(Increment increment) : increment_(std::move(increment)) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    if (entry.data.view() != "add") return "unknown";
    const raft::Result<int64_t> next = increment_(count_);
    if (!next) return std::unexpected(next.error());
    return std::to_string(std::exchange(count_, *next));
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*question*/) override {
    return std::to_string(count_);
  }
  Picture TakePicture() override {
    return [count = count_]() -> raft::Result<std::string> {
      return std::to_string(count);
    };
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    count_ = std::stoll(std::string(snapshot.data.view()));
    return {};
  }

 private:
  Increment increment_;
  int64_t count_ = 0;
};

Workload Counting(const Increment& increment = [](int64_t n) {
  return n + 1;
}) {
  return {.make = [=] { return std::make_unique<Counter>(increment); },
          .command = [](Draw&) { return "add"; },
          .query = [](Draw&) { return "get"; }};
}

// Calls `misbehave` at the third command.
Workload CountingUntil(const std::function<void()>& misbehave) {
  return Counting([=](int64_t count) {
    if (count == 2) misbehave();
    return count + 1;
  });
}

HistoryModel CounterModel() {
  const auto translate = [](const ClientOperation& seen, lin::Values&) {
    lin::Operation operation;
    operation.verb = seen.is_query ? lin::Verb::kRead : lin::Verb::kAdd;
    if (!seen.is_query) operation.argument = 1;
    if (seen.response)
      operation.result = std::stoll(std::string(*seen.response));
    return operation;
  };
  return {.model = lin::FindModel("counter"), .translate = translate};
}

SimulationOptions Quickly() {
  return {.runs = 10, .minimize_seconds = 1, .out = testing::TempDir()};
}

// The search over calls and the one over clusters each find these bugs.
class EitherSearch : public testing::TestWithParam<bool> {
 protected:
  static SimulationResult Search(const Workload& workload) {
    SimulationOptions options = Quickly();
    options.only = GetParam() ? "calls" : "clusters";
    SimulationResult result = Simulate(workload, options);
    EXPECT_EQ(result.runs == 0, GetParam());
    return result;
  }
};
INSTANTIATE_TEST_SUITE_P(, EitherSearch, testing::Bool());

testing::AssertionResult Finds(const SimulationResult& result,
                               std::string_view invariant,
                               std::string_view evidence) {
  if (!result && result.invariant == invariant && result.seed != 0 &&
      result.evidence.contains(evidence)) {
    return testing::AssertionSuccess();
  }
  return testing::AssertionFailure()
         << result.error << result.invariant << ": " << result.evidence;
}

TEST(Simulate, NamesTheRecipeThatRepeatsAGuidedRun) {
  SimulationOptions options = Quickly();
  options.steps = 600;
  options.runs = 1000;
  options.only = "clusters";
  SimulationResult found;
  // The bug appears late. A few runs are fresh draws even then.
  for (int sound = 2000; sound < 6000 && found.vary.empty(); sound += 400) {
    int calls = 0;
    found = Simulate(Counting([&](int64_t count) {
                       if (++calls > sound) throw std::runtime_error("late");
                       return count + 1;
                     }),
                     options);
  }
  ASSERT_NE(found.vary, "");
  const auto actions = [&](uint64_t runs) {
    options.runs = runs;
    return Simulate(Counting(), options).actions;
  };
  const uint64_t of_that_run = actions(found.runs) - actions(found.runs - 1);
  options.seed = found.seed;
  EXPECT_NE(actions(1), of_that_run);
  options.vary = found.vary;
  EXPECT_EQ(actions(1), of_that_run);
  options.only = "";
  EXPECT_EQ(Simulate(Counting(), options).calls, 0U);
  options.vary = "pct:1";
  EXPECT_TRUE(Simulate(Counting(), options).error.contains("not one of"));
}

TEST(Simulate, PassesACorrectStateMachineAndItsModel) {
  Workload workload = Counting();
  workload.model = CounterModel();
  SimulationOptions options = Quickly();
  options.steps = 600;
  const SimulationResult result = Simulate(workload, options);
  EXPECT_TRUE(result);
  EXPECT_EQ(result.runs, 10);
  EXPECT_GE(result.actions, 6000);
}

TEST(Simulate, NamesTheGoalsThatItDidNotReach) {
  SimulationOptions options = Quickly();
  options.steps = 1;
  options.set = {"nodes=3", "batch_delay=0"};
  const SimulationResult result = Simulate(Counting(), options);
  EXPECT_TRUE(result);
  EXPECT_EQ(std::ranges::count(result.not_reached, "leader removed"), 1);
  EXPECT_EQ(std::ranges::count(result.not_reached, "leader elected"), 0);
  EXPECT_EQ(std::ranges::count(result.not_reached, "proposals batched"), 0);
}

TEST(Simulate, NeedsNoQueries) {
  Workload workload = Counting();
  workload.query = nullptr;
  EXPECT_TRUE(Simulate(workload, Quickly()));
}

TEST_P(EitherSearch, AModelFindsWhatAllReplicasGetWrong) {
  Workload workload = Counting([](int64_t count) { return count + 2; });
  ASSERT_TRUE(Search(workload));
  workload.model = CounterModel();
  EXPECT_TRUE(Finds(Search(workload), "linearizability", ""));
}

TEST_P(EitherSearch, ReportsAFailingCheck) {
  Workload workload = Counting();
  workload.check = [](raft::StateMachine& counter) {
    return counter.Query("") != "3";
  };
  EXPECT_TRUE(
      Finds(Search(workload), "workload_check", "on a single instance"));
}

TEST_P(EitherSearch, ReportsAnExceptionAndAnError) {
  EXPECT_TRUE(
      Finds(Search(CountingUntil([] { throw std::range_error("full"); })),
            "no_machine_failure", "full"));
  const Increment fails = [](int64_t) {
    return raft::Fail(raft::ErrorCode::kBadBytes, "unreadable");
  };
  EXPECT_TRUE(
      Finds(Search(Counting(fails)), "no_machine_failure", "unreadable"));
}

TEST_P(EitherSearch, ReportsStateThatInstancesShare) {
  int64_t shared = 0;
  EXPECT_TRUE(Finds(Search(Counting([&](int64_t) { return ++shared; })),
                    "replicas_match_reference", "not deterministic"));
}

TEST(Simulate, ReportsThatMinimizationRanOutOfTime) {
  SimulationOptions options = Quickly();
  options.minimize_seconds = 1e-9;
  const SimulationResult result =
      Simulate(CountingUntil([] { throw std::range_error("full"); }), options);
  EXPECT_TRUE(result.explanation.contains("Minimization ran out of time"));
}

TEST(Simulate, ATraceReplaysAfterTheGeneratorHasChanged) {
  Workload workload = CountingUntil([] { throw std::range_error("full"); });
  const SimulationResult found = Simulate(workload, Quickly());
  workload.command = [](Draw&) { return "something else"; };
  EXPECT_EQ(ReplayTrace(workload, found.trace_path).evidence, found.evidence);
  EXPECT_TRUE(ReplayTrace(Counting(), found.trace_path));
  workload.name = "another";
  EXPECT_TRUE(ReplayTrace(workload, found.trace_path)
                  .error.contains("is not a run of"));
}

TEST(ReplayTrace, ReportsStaleActionsAndFailsOnThemUnlessWaived) {
  const std::string path =
      Simulate(CountingUntil([] { throw std::range_error("full"); }), Quickly())
          .trace_path;
  EXPECT_TRUE(ReplayTrace(Counting(), path));

  Trace trace = ReadTrace(path).value();
  trace.fingerprints.clear();
  trace.actions.insert(trace.actions.begin(), 2,
                       {.verb = Verb::kRestart, .node = 1});
  ASSERT_TRUE(WriteTrace(path, trace));
  const SimulationResult lenient =
      ReplayTrace(Counting(), path, {.fail_if_stale = false});
  EXPECT_TRUE(lenient);
  EXPECT_EQ(lenient.stale_actions, 2U);
  const SimulationResult failed = ReplayTrace(Counting(), path);
  EXPECT_FALSE(failed);
  EXPECT_TRUE(failed.error.contains("2 " + Describe(trace.actions[1])))
      << failed.error;

  ReplayResult accepted;
  accepted.no_ops = 2;
  ASSERT_TRUE(AcceptReplay(path, accepted));
  EXPECT_TRUE(ReplayTrace(Counting(), path));
}

TEST(ReplayTrace, ChecksTheOriginalOfAStandIn) {
  const Workload broken = CountingUntil([] { throw std::range_error("full"); });
  const SimulationResult found = Simulate(broken, Quickly());
  const Trace failing = ReadTrace(found.trace_path).value();
  Trace fixed = failing;
  fixed.actions.clear();
  fixed.fingerprints.clear();
  fixed.results.clear();
  ASSERT_TRUE(WriteTrace(found.trace_path, fixed));
  EXPECT_TRUE(ReplayTrace(broken, found.trace_path));
  fixed.original = {failing};
  ASSERT_TRUE(WriteTrace(found.trace_path, fixed));
  EXPECT_EQ(ReplayTrace(broken, found.trace_path).invariant, found.invariant);
  EXPECT_TRUE(ReplayTrace(Counting(), found.trace_path));
}

TEST(Simulate, RejectsInvalidInput) {
  EXPECT_TRUE(Simulate({}).error.contains("needs `make` and `command`"));
  EXPECT_TRUE(Simulate(Counting(), {.runs = 0}).error.contains("at least 1"));
  EXPECT_TRUE(Simulate(Counting(), {.set = {"calls_max=7"}})
                  .error.contains("calls_max must be one of"));
  EXPECT_TRUE(Simulate(Counting(), {.set = {"reuse_ids=1"}})
                  .error.contains("reuse_ids"));
  EXPECT_FALSE(ReplayTrace(Counting(), "missing.textproto"));
}

// Another thread leaves the process without a successor.
void SimulateBesideAThread(const Workload& workload,
                           const SimulationOptions& options) {
  std::thread(pause).detach();
  (void)Simulate(workload, options);
}

TEST(SimulateDeathTest, ReportsACrashWithItsSeed) {
  SimulationOptions options = Quickly();
  options.seed = 70;
  EXPECT_DEATH(
      SimulateBesideAThread(CountingUntil([] { std::raise(SIGSEGV); }),
                            options),
      "(crashed|stopped by a sanitizer)(.|\n)*seed = 7[0-9].*add .isolate");
}

TEST(SimulateDeathTest, ReportsAnEndlessLoopWithItsSeed) {
  const auto loop = [] {
    for (std::atomic<uint64_t> turns = 0;;) ++turns;
  };
  SimulationOptions options = Quickly();
  options.seed = 70;
  options.watchdog_seconds = 0.5;
  EXPECT_DEATH(SimulateBesideAThread(CountingUntil(loop), options),
               "seed = 7[0-9]");
}

TEST(SimulateDeathTest, AFuzzInputWithAViolationAborts) {
  const Increment throws = [](int64_t) -> raft::Result<int64_t> {
    throw std::range_error("always");
  };
  const uint8_t byte = 0;
  FuzzSimulation(Counting(), &byte, 1);
  EXPECT_DEATH(
      {
        std::filesystem::current_path(testing::TempDir());
        FuzzSimulation(Counting(throws), &byte, 1);
      },
      "no_machine_failure violated");
}

}  // namespace
}  // namespace harness
// NOLINTEND(misc-const-correctness)

// What a search and a replay report about a state machine's results.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <memory>
#include <ranges>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "harness/flags/printable_length.h"
#include "harness/node_sim/simulation.h"
#include "harness/trace/trace.h"
#include "raft/cluster/state_machine.h"

namespace harness {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

struct Habits {
  // Returns the result for the new count.
  std::function<std::string(uint64_t)> result = [](uint64_t count) {
    return std::to_string(count);
  };
  bool restores = true;
};

class Orders final : public raft::StateMachine {
 public:
  explicit Orders(Habits habits) : habits_(std::move(habits)) {}

  raft::Result<std::string> Apply(const raft::Entry&) override {
    return habits_.result(++count_);
  }
  raft::Result<std::string> Changed(const raft::Entry&,
                                    const raft::MembershipChange&) override {
    return "";
  }
  std::string Query(std::string_view) override {
    return std::to_string(count_);
  }
  Picture TakePicture() override {
    return Bytes([count = count_] { return std::to_string(count); });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    if (habits_.restores) count_ = std::stoull(std::string(from.data.view()));
    return {};
  }

 private:
  const Habits habits_;
  uint64_t count_ = 0;
};

Workload Ordering(const Habits& habits = {}) {
  return {.make = [habits] { return std::make_unique<Orders>(habits); },
          .command = [](Draw&) { return "buy"; }};
}

std::string Ok(uint64_t /*count*/) { return "ok"; }

struct Printed {
  SimulationResult result;
  std::string text;
};

Printed SimulateAloud(const Workload& workload, SimulationOptions options) {
  options.out = testing::TempDir();
  testing::internal::CaptureStderr();
  SimulationResult result = Simulate(workload, options);
  return {std::move(result), testing::internal::GetCapturedStderr()};
}

size_t Occurrences(std::string_view text, std::string_view part) {
  return static_cast<size_t>(
             std::ranges::distance(std::views::split(text, part))) -
         1;
}

TEST(Results, APassPrintsWhatTheStateMachineDid) {
  const auto [result, text] = SimulateAloud(Ordering(), {.runs = 4});
  EXPECT_TRUE(result);
  EXPECT_THAT(text, ContainsRegex("commands: [1-9][0-9]+, with [1-9][0-9]+ "
                                  "distinct results\n  queries: 0, .*\n"
                                  "  snapshots: [1-9].*\n  restores: [1-9]"));
}

TEST(Results, ASearchThatSeesNothingIsInconclusive) {
  const Workload quiet = Ordering({.result = Ok, .restores = false});
  const SimulationResult result = Simulate(quiet, {.runs = 2});
  EXPECT_FALSE(result);
  EXPECT_THAT(result.error, HasSubstr("add a `query`"));
  EXPECT_TRUE(Simulate(quiet, {.runs = 2, .allow_constant_results = true}));
}

TEST(Results, AQueryACheckOrAPropertyShowsTheState) {
  std::array<Workload, 3> workloads;
  workloads.fill(Ordering({.result = Ok}));
  workloads[0].query = [](Draw&) { return "count"; };
  workloads[1].check = [](raft::StateMachine& one) {
    return !one.Query("").empty();
  };
  workloads[2].properties = {
      Always("has nodes", [](const auto& all) { return !all.empty(); })};
  for (const Workload& workload : workloads)
    EXPECT_TRUE(Simulate(workload, {.runs = 1, .steps = 1}));
}

TEST(Results, ATraceWithOtherResultsIsStale) {
  const std::string path =
      SimulateAloud(Ordering({.restores = false}), {}).result.trace_path;
  EXPECT_TRUE(ReplayTrace(Ordering(), path));

  const Workload refusing = Ordering({.result = Ok, .restores = false});
  const SimulationResult lenient =
      ReplayTrace(refusing, path, {.fail_if_stale = false});
  EXPECT_TRUE(lenient);
  EXPECT_EQ(lenient.stale_results, 1U);
  EXPECT_THAT(ReplayTrace(refusing, path).error,
              HasSubstr("1 of the 1 recorded results"));

  Trace older = ReadTrace(path).value();
  older.results.clear();
  ASSERT_TRUE(WriteTrace(path, older));
  EXPECT_TRUE(ReplayTrace(refusing, path));
}

TEST(Results, AFixMayChangeTheResultThatTheViolationNames) {
  Workload wrong = Ordering({.result = [](uint64_t count) {
    return std::to_string(count < 3 ? count - 1 : 0);
  }});
  wrong.model = {.model = lin::FindModel("counter"),
                 .translate = [](const ClientOperation& seen, lin::Values&) {
                   lin::Operation add;
                   add.verb = lin::Verb::kAdd;
                   add.argument = 1;
                   if (seen.response)
                     add.result = std::stoll(std::string(*seen.response));
                   return add;
                 }};
  const auto [found, text] = SimulateAloud(wrong, {});
  ASSERT_EQ(found.invariant, "linearizability");
  EXPECT_EQ(Occurrences(text, found.evidence), 1U) << text;
  Workload fixed = Ordering(
      {.result = [](uint64_t count) { return std::to_string(count - 1); }});
  fixed.model = wrong.model;
  EXPECT_TRUE(ReplayTrace(fixed, found.trace_path));
}

TEST(Failure, PrintsItsCauseOnceAndNamesNoNodeWithoutACluster) {
  const auto [result, text] = SimulateAloud(Ordering({.restores = false}), {});
  EXPECT_EQ(Occurrences(text, "Cause:"), 1U) << text;
  EXPECT_THAT(result.explanation, Not(ContainsRegex("[Nn]ode [0-9]")));
}

// A recipe of the node has about 1,000 characters.
std::string LongRecipe() {
  std::string recipe = "random:1 drive=5";
  while (IsShortCommand(recipe)) recipe += " +burst=0";
  return recipe;
}

TEST(Failure, NamesATraceInPlaceOfALongCommand) {
  const Workload throwing = Ordering({.result = [](uint64_t) -> std::string {
    throw std::range_error("full");
  }});
  const auto [result, text] = SimulateAloud(throwing, {.vary = LongRecipe()});
  EXPECT_THAT(text, Not(HasSubstr("+burst")));
  EXPECT_THAT(text, HasSubstr("replay " + result.trace_path));
  EXPECT_THAT(result.vary, HasSubstr("+burst"));
}

TEST(FailureDeathTest, ACrashPrintsALongCommandOnlyWithoutATrace) {
  const auto crash = [](const std::string& out) {
    (void)Simulate(Ordering({.result =
                                 [](uint64_t) {
                                   std::raise(SIGABRT);
                                   return "";
                                 }}),
                   {.out = out, .vary = LongRecipe()});
    std::_Exit(1);  // In its successor.
  };
  EXPECT_DEATH(crash(testing::TempDir()), "(SIGABRT|sanitizer)\n  full trace");
  EXPECT_DEATH(crash("/dev/null/out"), "reproduce it: .*burst");
}

// Returns the signal that has ended the child process, or 0.
int SignalOfChild(int signal, bool executes) {
  std::string name = "sleep";
  std::string seconds = "2";
  const std::array<char*, 3> words = {name.data(), seconds.data(), nullptr};
  pid_t child = 0;
  if (executes) {
    posix_spawnp(&child, words[0], nullptr, nullptr, words.data(), environ);
  } else if (child = fork(); child == 0) {
    _exit(static_cast<int>(sleep(2)));
  }
  if (child <= 0) return 0;
  kill(child, signal);
  int status = 0;
  waitpid(child, &status, 0);
  return WIFSIGNALED(status) ? WTERMSIG(status) : 0;
}

TEST(Isolation, AStateMachineCanStopItsChildProcess) {
  // Each isolated child has its own copy, and so tries once.
  const pid_t test = getpid();
  const auto result = [test](uint64_t count) {
    static bool has_tried = false;
    if (getpid() != test && !std::exchange(has_tried, true) &&
        (SignalOfChild(SIGTERM, true) != SIGTERM ||
         SignalOfChild(SIGUSR1, false) != SIGUSR1)) {
      std::raise(SIGABRT);
    }
    return std::to_string(count);
  };
  EXPECT_TRUE(Simulate(Ordering({.result = result}),
                       {.runs = 1, .steps = 50, .isolate = true}));
}

}  // namespace
}  // namespace harness

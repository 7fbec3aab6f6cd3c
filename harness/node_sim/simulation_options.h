// The options and the result of Simulate and ReplayTrace (simulation.h).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

namespace harness {

struct SimulationOptions {
  // Of the first run. Later runs take the following seeds. Each further run of
  // Bazel's --runs_per_test adds 1,000,000,000, unless `vary` is set.
  uint64_t seed = 1;
  uint64_t runs = 200;
  uint64_t steps = 2000;  // Actions per run, before the liveness phase.
  // `name=value`, as for `raftproof run --set`. Each run draws the others.
  std::vector<std::string> set = {};
  // A time limit for minimizing a failing run. 0: a fixed number of replays.
  double minimize_seconds = 0;
  // The CPU time or sleep after which one action counts as a hang. Absent: 10
  // seconds, or more for long runs and under sanitizers.
  std::optional<double> watchdog_seconds = std::nullopt;
  // The directory for a failing trace. Empty: $TEST_UNDECLARED_OUTPUTS_DIR if
  // that is set, and otherwise `out`.
  std::string out = {};
  // Most runs after the first few dozen vary the settings of an earlier run
  // that reached a rare coverage goal.
  bool guided = true;
  // If set, every run varies this recipe. See SimulationResult::vary.
  std::string vary = {};
  // Tries each run in a child process first, so that this process survives a
  // crash or a hang. The state machine must not need a thread that already
  // runs when Simulate is called.
  bool isolate = false;
  // Each seed has calls of the state machine alone and a cluster's run, which
  // are about equally much work. "calls" or "clusters" selects one of them.
  // With `vary`, there are only clusters.
  std::string only = {};
  // Without `check`, `model` and `properties`, a search in which no result ever
  // varies is inconclusive. This lets it pass.
  bool allow_constant_results = false;
};

struct ReplayOptions {
  // A stale trace is an error, because it may pass even with its bug. See
  // SimulationResult::stale_actions, `stale_results` and `stale_requests`.
  bool fail_if_stale = true;
  // A trace without a violation also runs with this many other seeds of the
  // nodes, as under `replay --regression`.
  uint64_t other_seeds = 100;
};

struct SimulationResult {
  uint64_t runs = 0;
  uint64_t actions = 0;
  uint64_t undecided = 0;  // Histories that the model's check gave up on.
  // Why the simulation could not run, such as an invalid option, or why it
  // is inconclusive.
  std::string error = {};

  // The first violation. All are empty or 0 without one.
  std::string invariant = {};
  std::string evidence = {};
  uint64_t seed = 0;
  uint64_t trace_actions = 0;    // The length of the minimized trace.
  std::string trace_path = {};   // Empty if the trace could not be written.
  std::string explanation = {};  // Of each action of that trace.

  // The coverage goals that applied to some run and that no run reached.
  std::vector<std::string> not_reached = {};

  // The recipe that the failing run varied, or empty. The options `seed` and
  // `vary` with these values repeat that run.
  std::string vary = {};

  // Of a replay without a violation: how many actions did not apply, beyond
  // those that the trace accepts. Such a trace may pass although its bug
  // remains.
  uint64_t stale_actions = 0;
  // For each Sometimes, the number of actions after which it held.
  std::map<std::string, uint64_t> sometimes = {};

  // True if the requested search took place and found no violation.
  bool passed = false;
  // Those of the state machine alone, which `runs` and `actions` omit.
  uint64_t calls = 0;
  // As `stale_actions`: how many results of commands and queries differ from
  // the recorded ones.
  uint64_t stale_results = 0;
  // The same: how many requests the trace lacks, so that they were drawn again.
  uint64_t stale_requests = 0;

  explicit operator bool() const {
    return passed && error.empty() && invariant.empty();
  }
  // Lets GoogleTest's EXPECT_TRUE show the summary.
  template <typename Assertion,
            typename = decltype(&Assertion::failure_message)>
  operator Assertion() const {  // NOLINT(google-explicit-constructor)
    std::remove_const_t<Assertion> assertion(static_cast<bool>(*this));
    return assertion << Summary();
  }
  // The error, or the violation and the path of its trace.
  std::string Summary() const {
    if (!error.empty()) return error;
    if (invariant.empty()) return passed ? "no violation" : "no search";
    std::string text = invariant + " violated: " + evidence;
    if (!trace_path.empty()) text += "\ntrace: " + trace_path;
    return text;
  }
};

}  // namespace harness

#include "harness/node_sim/simulation.h"

#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/workload_files.h"
#include "harness/flags/terminal.h"
#include "harness/run/coverage_tally.h"
#include "harness/run/guide/guide.h"
#include "harness/run/guide/recipe.h"
#include "harness/run/minimized.h"
#include "harness/run/run.h"
#include "harness/run/watchdog.h"
#include "harness/trace/minimize.h"
#include "harness/trace/minimize/budget.h"
#include "harness/trace/regression.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/view/frames.h"
#include "harness/view/story.h"
#include "raft/base/error.h"

namespace harness {
namespace {

using BackendPtr = std::shared_ptr<Backend>;

// A test has less time than a command.
constexpr uint64_t kReplaysInATest = 5'000;

SimulationResult WithError(SimulationResult result, const raft::Error& error) {
  result.error = error.Text();
  fmt::print(stderr, "raftproof: cannot simulate: {}\n", result.error);
  return result;
}

std::string OutputDirectory(const SimulationOptions& options) {
  if (!options.out.empty()) return options.out;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets a variable.
  const char* const of_test = std::getenv("TEST_UNDECLARED_OUTPUTS_DIR");
  return of_test != nullptr ? of_test : "out";
}

std::string HowToRepeat(const RunSpec& run) {
  return fmt::format(
      "harness::Simulate with .seed = {} and .runs = 1{}", run.seed,
      run.parent ? fmt::format(" and .vary = \"{}\"", ToText(*run.parent))
                 : "");
}

// Minimizing takes far less time if a short run has the same violation.
Trace ShortestFailure(Runner& runner, RunSpec run, const RunResult& failed,
                      double seconds) {
  constexpr uint64_t kShortSteps = 300;
  constexpr int kShortRuns = 200;
  if (!failed.trace || !failed.violation) {
    throw std::logic_error("a failing run has no trace");
  }
  Trace shortest = *failed.trace;
  const std::string signature = SignatureOf(*failed.violation);
  run.steps = kShortSteps;
  minimize::Budget budget(kReplaysInATest, seconds, nullptr);
  for (int i = 0; i < kShortRuns && shortest.actions.size() > kShortSteps + 1;
       ++i) {
    if (!budget.Proceed(shortest.actions.size())) break;
    ++run.seed;
    const raft::Result<RunResult> done = runner.Run(run);
    if (!done) continue;
    const auto& recorded = done->trace;
    if (!recorded) continue;
    const Trace& trace = *recorded;
    if (trace.violation && SignatureOf(*trace.violation) == signature)
      shortest = trace;
  }
  return shortest;
}

// Minimizes the failing run, stores it, and prints it.
void ReportViolation(const BackendPtr& backend, Trace trace,
                     const SimulationOptions& options,
                     SimulationResult& result) {
  trace.backend = backend;
  MinimizationEnd end = MinimizationEnd::kComplete;
  if (trace.violation) {
    minimize::Budget budget(kReplaysInATest, options.minimize_seconds, nullptr);
    if (auto minimized = Minimize(trace, budget)) {
      trace = *std::move(minimized);
      end = budget.end();
    }
    backend->ClearError();
  }
  if (trace.violation) {
    result.evidence = trace.violation->evidence;
    result.explanation = ExplainMinimized(trace, end);
  }
  result.trace_actions = trace.actions.size();
  fmt::print(stderr, "{}\n{} violated with seed {}: {}\n", result.explanation,
             result.invariant, result.seed, result.evidence);
  if (!trace.violation) {
    fmt::print(stderr,
               "  it did not recur when the run was repeated, so the workload "
               "is not deterministic\n");
  }
  const std::string directory = OutputDirectory(options);
  std::error_code ignored;  // Writing the trace then fails with a reason.
  std::filesystem::create_directories(directory, ignored);
  const raft::Result<Kept> kept =
      Keep(trace,
           fmt::format("{}/{}-{}.min.textproto", directory, result.invariant,
                       result.seed),
           end);
  if (!kept) {
    fmt::print(stderr, "  cannot write the trace: {}\n", kept.error().Text());
    return;
  }
  result.trace_path = kept->trace;
  fmt::print(stderr,
             "  replay it: harness::ReplayTrace(workload, \"{0}\"), or the "
             "command `replay {0}` of the workload's program\n",
             kept->trace);
}

std::string DescribeStale(const std::string& path, const Trace& trace,
                          const Regression& regression) {
  return fmt::format(
      "{} is stale: {}Search for the bug again. If the trace still fails with "
      "the bug, set `accepted_no_ops: {}` in it, or run `replay --accept`.",
      path, Describe(trace, regression), regression.result.no_ops);
}

}  // namespace

SimulationResult Simulate(const Workload& workload,
                          const SimulationOptions& options) {
  SimulationResult result;
  if (options.runs == 0 || options.steps == 0) {
    return WithError(result, {raft::ErrorCode::kBadConfig,
                              "`runs` and `steps` must be at least 1"});
  }
  const raft::Result<BackendPtr> backend =
      node_sim::OpenNodeBackend({workload}, &result.undecided);
  if (!backend) return WithError(result, backend.error());
  Runner runner([&] { return backend; });
  Watchdog watchdog;
  CoverageTally coverage;
  RunSpec run;
  run.steps = options.steps;
  run.pinned = options.set;
  Guide guide;
  if (!options.vary.empty()) {
    const raft::Result<RunRecipe> recipe = ParseRecipe(options.vary);
    if (!recipe) return WithError(result, recipe.error());
    run.parent = std::make_shared<RunRecipe>(*recipe);
  }
  const bool guided = options.guided && run.parent == nullptr;
  for (; result.runs < options.runs; ++result.runs) {
    run.seed = options.seed + result.runs;
    if (guided) run.parent = guide.Select(run.seed);
    watchdog.Watch(
        "the simulation", HowToRepeat(run),
        options.watchdog_seconds.value_or(DefaultWatchdogSeconds(run.steps)));
    const raft::Result<RunResult> done = runner.Run(run);
    if (!done) return WithError(result, done.error());
    result.actions += done->record.actions;
    coverage.Add(*done);
    guide.Add(*done);
    const auto& violation = done->violation;
    if (!violation) continue;
    ++result.runs;
    result.invariant = violation->invariant;
    result.evidence = violation->evidence;
    result.seed = run.seed;
    fmt::print(stderr, "Seed {} violates {}. Minimizing the trace ...\n",
               run.seed, result.invariant);
    ReportViolation(
        *backend, ShortestFailure(runner, run, *done, options.minimize_seconds),
        options, result);
    if (run.parent) result.vary = ToText(*run.parent);
    fmt::print(stderr, "  run it again: {}\n", HowToRepeat(run));
    break;
  }
  result.not_reached = coverage.NotReached();
  if (result) fmt::print(stderr, "{}", TextOf(coverage, TerminalWidth()));
  if (result && workload.real_folders) {
    fmt::print(stderr, "Not checked in real folders: I/O errors, and {}.\n",
               node_sim::CanCutPowerInRealFolders()
                   ? "power cuts other than after FlushState"
                   : "power cuts, which need Linux 6.5 and a $TMPDIR that is "
                     "on neither tmpfs nor overlayfs");
  }
  if (result.undecided != 0) {
    fmt::print(stderr, "raftproof: the model left {} histories undecided\n",
               result.undecided);
  }
  return result;
}

SimulationResult ReplayTrace(const Workload& workload,
                             const std::string& path) {
  return ReplayTrace(workload, path, {});
}

SimulationResult ReplayTrace(const Workload& workload, const std::string& path,
                             const ReplayOptions& options) {
  SimulationResult result;
  raft::Result<Trace> trace = ReadTrace(path);
  if (!trace) return WithError(result, trace.error());
  const raft::Result<BackendPtr> backend =
      node_sim::OpenNodeBackend({workload}, &result.undecided);
  if (!backend) return WithError(result, backend.error());
  const std::string& name = (*backend)->info().name;
  const auto& recorded = trace->subject;
  if (!recorded || recorded->name != name) {
    return WithError(result,
                     {raft::ErrorCode::kBadConfig,
                      fmt::format("{} is not a run of {}", path, name)});
  }
  Watchdog watchdog;
  watchdog.Watch("the replay", "harness::ReplayTrace with " + path,
                 DefaultWatchdogSeconds(trace->actions.size()));
  // A corrected state machine may lead to other fingerprints.
  trace->backend = *backend;
  const Regression regression = TestRegression(*trace, 0, [] { return false; });
  trace->violation.reset();
  if (regression.result.violation) {
    Complete(*trace);
    // A workload that is not deterministic may pass the second time.
    trace->violation = regression.result.violation;
  }
  if (const auto& error = (*backend)->error()) return WithError(result, *error);
  result.runs = 1;
  result.actions = trace->actions.size();
  if (regression.verdict == Regression::Verdict::kInapplicable) {
    result.stale_actions =
        regression.result.no_ops - regression.accepted_no_ops;
    const std::string text = DescribeStale(path, *trace, regression);
    fmt::print(stderr, "raftproof: {}\n", text);
    if (options.fail_if_stale) result.error = text;
  }
  const auto& violation = trace->violation;
  if (!violation) return result;
  result.invariant = violation->invariant;
  result.evidence = violation->evidence;
  result.seed = trace->seed;
  result.trace_actions = trace->actions.size();
  result.trace_path = path;
  result.explanation = StoryText(FramesOf(*trace, ""));
  fmt::print(stderr, "{}", result.explanation);
  return result;
}

}  // namespace harness

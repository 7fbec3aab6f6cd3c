#include "harness/node_sim/test_search.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <stdexcept>

#include "harness/action/check_properties.h"
#include "harness/action/crash/isolation.h"
#include "harness/flags/terminal.h"
#include "harness/run/guide/guide.h"
#include "harness/run/minimized.h"
#include "harness/trace/watchdog.h"

namespace harness {
namespace {

// A test has less time than a command.
constexpr uint64_t kReplaysInATest = 5'000;

std::string HowToRepeat(const RunSpec& run) {
  return fmt::format(
      "{} with .seed = {} and .runs = 1{}{}",
      run.from ? "Fuzz" : "harness::Simulate", run.seed,
      run.parent ? fmt::format(" and .vary = \"{}\"", ToText(*run.parent)) : "",
      run.settings.isolation_ms != 0 ? " and .isolate = true" : "");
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
  const size_t prefix = run.from ? run.from->actions.size() : 0;
  run.steps = kShortSteps;
  minimize::Budget budget(kReplaysInATest, seconds, nullptr);
  for (int i = 0;
       i < kShortRuns && shortest.actions.size() > prefix + kShortSteps + 1;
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

}  // namespace

SimulationResult WithError(SimulationResult result, const raft::Error& error) {
  result.error = error.Text();
  fmt::print(stderr, "raftproof: cannot simulate: {}\n", result.error);
  return result;
}

void Conclude(const SearchRecord& record, SimulationResult& result) {
  const SearchVerdict verdict = Judge(record);
  result.passed = verdict.kind == SearchVerdict::Kind::kPassed;
  result.not_reached = verdict.not_reached;
  for (const auto& [goal, count] : record.coverage.user_goals()) {
    result.sometimes[goal.substr(kUserGoalPrefix.size())] = count;
  }
  if (result.passed) {
    fmt::print(stderr, "{}{}", MeasurementsText(record.coverage),
               OmissionsText(verdict, TerminalWidth()));
  } else if (result.error.empty() && result.invariant.empty()) {
    result.error = "undecided: " + verdict.reason;
    fmt::print(stderr, "raftproof: {}\n", result.error);
  }
}

std::string FailureDirectory(const std::string& out) {
  if (!out.empty()) return out;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets a variable.
  const char* const of_test = std::getenv("TEST_UNDECLARED_OUTPUTS_DIR");
  return of_test != nullptr ? of_test : "out";
}

raft::Result<std::string> StoreFailure(const Trace& trace,
                                       const std::string& out,
                                       const std::string& name) {
  const std::string directory = FailureDirectory(out);
  std::error_code ignored;  // Writing the trace then fails with a reason.
  std::filesystem::create_directories(directory, ignored);
  std::string path = fmt::format("{}/{}.textproto", directory, name);
  if (auto written = WriteTrace(path, trace); !written)
    return std::unexpected(written.error());
  return path;
}

void ReportViolation(Trace trace, const invariants::Violation& violation,
                     const SimulationOptions& options, SimulationResult& result,
                     const std::function<Trace()>& shorten) {
  const std::shared_ptr<Backend> backend = trace.backend;
  result.invariant = violation.invariant;
  result.evidence = violation.evidence;
  result.trace_actions = trace.actions.size();
  const auto full = StoreFailure(
      trace, options.out, fmt::format("{}-{}", result.invariant, result.seed));
  result.trace_path = full.value_or("");
  fmt::print(stderr, "{} violated with seed {}: {}\n  {}: {}\n",
             result.invariant, result.seed, result.evidence,
             full ? "full trace" : "cannot write the trace",
             full ? *full : std::string(full.error().Text()));
  if (!trace.violation) {
    fmt::print(stderr,
               "  it did not recur when the run was repeated, so the workload "
               "is not deterministic\n");
    return;
  }
  fmt::print(stderr, "Minimizing {} actions ...\n", trace.actions.size());
  if (shorten) trace = shorten();
  trace.backend = backend;
  const std::atomic<bool> interrupted = false;
  const auto [shortest, end] = MinimizeAloud(trace, options.minimize_seconds,
                                             interrupted, kReplaysInATest)
                                   .value_or(Minimized{trace});
  backend->ClearError();
  result.evidence = shortest.violation.value_or(violation).evidence;
  result.explanation = ExplainMinimized(shortest, end);
  result.trace_actions = shortest.actions.size();
  fmt::print(stderr, "{}", result.explanation);
  if (!full) return;
  const raft::Result<Kept> kept = Keep(shortest, MinimizedPath(*full), end);
  if (!kept) {
    fmt::print(stderr, "  cannot write the trace: {}\n", kept.error().Text());
    return;
  }
  result.trace_path = kept->trace;
  fmt::print(stderr, "  minimized trace: {}\n", kept->trace);
}

SearchRecord SearchInTest(const std::shared_ptr<Backend>& backend, RunSpec run,
                          const SimulationOptions& options,
                          SimulationResult& result) {
  SearchRecord record = BeginRecord(
      *backend, run.from ? ClusterOf(*run.from).settings : run.settings,
      run.pinned);
  const auto fail = [&](const raft::Error& error) {
    result = WithError(result, error);
    return record;
  };
  if (options.runs == 0 || options.steps == 0) {
    return fail(
        {raft::ErrorCode::kBadConfig, "`runs` and `steps` must be at least 1"});
  }
  Runner runner([&] { return backend; });
  Watchdog watchdog(
      {.folder = FailureDirectory(options.out),
       .limit_option = "watchdog_seconds",
       .advice = run.from || options.isolate
                     ? ""
                     : "add .isolate = true to get a stack and a short trace"});
  if (options.isolate)
    run.settings.isolation_ms = HangMilliseconds(options.watchdog_seconds);
  run.steps = options.steps;

  Guide guide;
  if (!options.vary.empty()) {
    const raft::Result<RunRecipe> recipe = ParseRecipe(options.vary);
    if (!recipe) return fail(recipe.error());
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
    if (!done) return fail(done.error());
    result.actions += done->record.actions;
    result.undecided += done->record.undecided;
    record.coverage.Add(done->coverage);
    if (record.nondeterminism.empty())
      record.nondeterminism = done->repetition.nondeterminism;
    guide.Add(*done);
    const auto& violation = done->violation;
    if (!violation) continue;
    ++result.runs;
    ++record.violations;
    result.seed = run.seed;
    if (run.parent) result.vary = ToText(*run.parent);
    fmt::print(stderr, "A run failed; run it again: {}\n", HowToRepeat(run));
    Trace trace = done->trace.value_or(Trace());
    trace.backend = backend;
    ReportViolation(trace, *violation, options, result, [&] {
      return ShortestFailure(runner, run, *done, options.minimize_seconds);
    });
    break;
  }
  record.stopped.clear();
  return record;
}

}  // namespace harness

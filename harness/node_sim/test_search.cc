#include "harness/node_sim/test_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "harness/action/check_properties.h"
#include "harness/action/crash/isolation.h"
#include "harness/flags/plural.h"
#include "harness/flags/printable_length.h"
#include "harness/flags/terminal.h"
#include "harness/run/campaign.h"
#include "harness/run/minimized.h"
#include "harness/trace/watchdog.h"
#include "harness/world/printable.h"

namespace harness {
namespace {

// A test has less time than a command.
constexpr uint64_t kReplaysInATest = 5'000;

std::string HowToRepeat(const RunSpec& run) {
  return fmt::format(
      "{} with .seed = {} and .runs = 1{}{}{}",
      run.from ? "Fuzz" : "harness::Simulate", run.seed,
      run.parent ? fmt::format(" and .vary = \"{}\"", ToText(*run.parent)) : "",
      run.only.empty() ? "" : fmt::format(" and .only = \"{}\"", run.only),
      run.settings.isolation_ms != 0 ? " and .isolate = true" : "");
}

// Bazel numbers the runs of --runs_per_test from 1.
uint64_t SeedOffsetOfTestRun() {
  constexpr uint64_t kSeedsPerTestRun = 1'000'000'000;
  for (const char* name : {"TEST_RUN_NUMBER", "TEST_RANDOM_SEED"}) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets a variable.
    const char* const text = std::getenv(name);
    const uint64_t number =
        text == nullptr ? 0 : std::strtoull(text, nullptr, 10);
    if (number != 0) return (number - 1) * kSeedsPerTestRun;
  }
  return 0;
}

raft::Result<CampaignSpec> SpecOf(const std::shared_ptr<Backend>& backend,
                                  RunSpec run,
                                  const SimulationOptions& options) {
  if (options.runs == 0 || options.steps == 0) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "`runs` and `steps` must be at least 1");
  }
  if (options.isolate)
    run.settings.isolation_ms = HangMilliseconds(options.watchdog_seconds);
  run.seed = FirstSeed(options);
  run.steps = options.steps;
  run.only = options.only;
  if (!options.vary.empty()) {
    const raft::Result<RunRecipe> recipe = ParseRecipe(options.vary);
    if (!recipe) return std::unexpected(recipe.error());
    run.parent = std::make_shared<RunRecipe>(*recipe);
  }
  CampaignSpec spec;
  spec.runs = options.runs;
  spec.until_violation = true;
  spec.watched = true;
  spec.survives_crash = !run.from;  // A scenario has run the code already.
  spec.watchdog_seconds = options.watchdog_seconds;
  spec.watchdog = {
      .folder = FailureDirectory(options.out),
      .limit_option = "watchdog_seconds",
      .advice = run.from || options.isolate
                    ? ""
                    : "add .isolate = true to get a stack and a short trace"};
  spec.command_of = HowToRepeat;
  spec.backends.usual = [backend] { return backend; };
  spec.requires_goals = false;
  spec.allows_constant_results = options.allow_constant_results;
  if (options.guided) spec.guide.emplace();
  spec.first = std::move(run);
  return spec;
}

void ReportFailure(const std::shared_ptr<Backend>& backend,
                   const CampaignSpec& spec, const Fallen& failed,
                   const SimulationOptions& options, SimulationResult& result) {
  RunSpec run = spec.first;
  result.seed = run.seed = failed.seed;
  run.parent = failed.parent;
  if (run.parent) result.vary = ToText(*run.parent);
  std::string again = HowToRepeat(run);
  if (IsShortCommand(again)) {
    fmt::print(stderr, "A run failed; run it again: {}\n", again);
  } else {
    again = "the command `minimize` with the full trace";
  }
  Watchdog watchdog(spec.watchdog);
  watchdog.Watch(
      "the minimization", again,
      options.watchdog_seconds.value_or(DefaultWatchdogSeconds(run.steps)));
  Trace trace = failed.trace;
  trace.backend = backend;
  ReportViolation(trace, failed.violation, options, result);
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
    result.error = "inconclusive: " + verdict.reason;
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

void ReportViolation(const Trace& trace, const invariants::Violation& violation,
                     const SimulationOptions& options,
                     SimulationResult& result) {
  const std::shared_ptr<Backend> backend = trace.backend;
  result.invariant = violation.invariant;
  result.evidence = violation.evidence;
  result.trace_actions = trace.actions.size();
  const auto full = StoreFailure(
      trace, options.out,
      fmt::format("{}-{}{}", result.invariant,
                  IsCallsOnly(trace) ? "calls-" : "", result.seed));
  result.trace_path = full.value_or("");
  fmt::print(stderr, "{} violated with seed {}\n  {}: {}\n", result.invariant,
             result.seed, full ? "full trace" : "cannot write the trace",
             full ? *full : std::string(full.error().Text()));
  if (!trace.violation) {
    fmt::print(
        stderr,
        "  {}\n  it did not recur when the run was repeated, so the workload "
        "is not deterministic\n",
        Printable(result.evidence, SIZE_MAX));
    return;
  }
  fmt::print(stderr, "Minimizing {} actions ...\n", trace.actions.size());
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

uint64_t FirstSeed(const SimulationOptions& options) {
  return options.seed + (options.vary.empty() ? SeedOffsetOfTestRun() : 0);
}

SearchRecord SearchInTest(const std::shared_ptr<Backend>& backend, RunSpec run,
                          const SimulationOptions& options,
                          SimulationResult& result) {
  const raft::Result<CampaignSpec> spec =
      SpecOf(backend, std::move(run), options);
  raft::Result<CampaignResult> searched =
      spec ? RunCampaign(
                 *spec, [](const Fallen&) {}, [](const CampaignResult&) {})
           : std::unexpected(spec.error());
  if (!searched) {
    result = WithError(result, searched.error());
    return {};
  }
  result.runs = searched->runs;
  result.actions = searched->actions;
  result.calls = searched->calls.actions;
  result.undecided = searched->record.coverage.undecided();
  for (const Fallen& failed : searched->fallen)
    ReportFailure(backend, *spec, failed, options, result);
  return std::move(searched->record);
}

void ConcludeSearch(const SearchRecord& record,
                    const SimulationOptions& options,
                    SimulationResult& result) {
  Conclude(record, result);
  if (!result) return;
  const uint64_t first = FirstSeed(options);
  const std::string seeds =
      options.runs == 1
          ? fmt::format("seed {}", first)
          : fmt::format("seeds {} to {}", first, first + options.runs - 1);
  const std::string calls =
      fmt::format("{} calls of the state machine alone", result.calls);
  fmt::print(stderr, "\nNo violation in {} with {}{}.\n",
             result.runs == 0 ? calls : Plural(result.runs, "run"), seeds,
             result.runs == 0 || result.calls == 0 ? "" : ", nor in " + calls);
}

}  // namespace harness

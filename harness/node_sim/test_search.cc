#include "harness/node_sim/test_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>

#include "harness/action/check_properties.h"
#include "harness/action/crash/isolation.h"
#include "harness/flags/plural.h"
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
      "{} with .seed = {} and .runs = 1{}{}{}",
      run.from ? "Fuzz" : "harness::Simulate", run.seed,
      run.parent ? fmt::format(" and .vary = \"{}\"", ToText(*run.parent)) : "",
      run.calls_first ? "" : " and .calls_first = false",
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

class TestSearch {
 public:
  // The references outlive it.
  TestSearch(const std::shared_ptr<Backend>& backend, RunSpec run,
             const SimulationOptions& options, SimulationResult& result)
      : backend_(backend),
        run_(std::move(run)),
        options_(options),
        result_(result),
        record_(BeginRecord(
            *backend,
            run_.from ? ClusterOf(*run_.from).settings : run_.settings,
            run_.pinned)),
        watchdog_({.folder = FailureDirectory(options.out),
                   .limit_option = "watchdog_seconds",
                   .advice = run_.from || options.isolate
                                 ? ""
                                 : "add .isolate = true to get a stack and a "
                                   "short trace"}) {}

  SearchRecord Search() {
    raft::Result<void> done = Configure();
    if (done) done = SearchCalls();
    if (done) done = SearchClusters();
    if (done) {
      record_.stopped.clear();
    } else {
      result_ = WithError(result_, done.error());
    }
    return std::move(record_);
  }

 private:
  raft::Result<void> Configure() {
    if (options_.runs == 0 || options_.steps == 0) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "`runs` and `steps` must be at least 1");
    }
    if (options_.isolate)
      run_.settings.isolation_ms = HangMilliseconds(options_.watchdog_seconds);
    run_.steps = options_.steps;
    run_.calls_first = options_.calls_first;
    if (!options_.vary.empty()) {
      const raft::Result<RunRecipe> recipe = ParseRecipe(options_.vary);
      if (!recipe) return std::unexpected(recipe.error());
      run_.parent = std::make_shared<RunRecipe>(*recipe);
    }
    // The runs of calls would not notice an invalid setting.
    Random random(FirstSeed(options_));
    const raft::Result<Cluster> cluster = DrawCluster(*backend_, run_, random);
    if (!cluster) return std::unexpected(cluster.error());
    return {};
  }

  raft::Result<void> SearchCalls() {
    const uint64_t runs =
        CountRunsOfCalls(*backend_, run_,
                         std::min<uint64_t>(options_.runs, UINT32_MAX) *
                             std::min<uint64_t>(options_.steps, UINT32_MAX));
    for (uint64_t i = 0; i < runs && record_.violations == 0; ++i) {
      run_.seed = FirstSeed(options_) + i;
      const raft::Result<RunResult> done = Run(RunOfCalls(run_));
      if (!done) return std::unexpected(done.error());
      result_.calls += done->record.actions;
      ReportIfViolated(*done);
    }
    return {};
  }

  raft::Result<void> SearchClusters() {
    Guide guide;
    const bool guided = options_.guided && run_.parent == nullptr;
    while (result_.runs < options_.runs && record_.violations == 0) {
      run_.seed = FirstSeed(options_) + result_.runs;
      if (guided) run_.parent = guide.Select(run_.seed);
      const raft::Result<RunResult> done = Run(run_);
      if (!done) return std::unexpected(done.error());
      ++result_.runs;
      result_.actions += done->record.actions;
      result_.undecided += done->record.undecided;
      record_.coverage.Add(done->coverage);
      guide.Add(*done);
      ReportIfViolated(*done);
    }
    return {};
  }

  raft::Result<RunResult> Run(const RunSpec& run) {
    watchdog_.Watch(
        "the simulation", HowToRepeat(run_),
        options_.watchdog_seconds.value_or(DefaultWatchdogSeconds(run.steps)));
    raft::Result<RunResult> done = runner_.Run(run);
    if (done && record_.nondeterminism.empty())
      record_.nondeterminism = done->repetition.nondeterminism;
    return done;
  }

  void ReportIfViolated(const RunResult& done) {
    if (!done.violation) return;
    ++record_.violations;
    result_.seed = run_.seed;
    if (run_.parent) result_.vary = ToText(*run_.parent);
    fmt::print(stderr, "A run failed; run it again: {}\n", HowToRepeat(run_));
    Trace trace = done.trace.value_or(Trace());
    trace.backend = backend_;
    ReportViolation(trace, *done.violation, options_, result_, [&] {
      return ShortestFailure(runner_, run_, done, options_.minimize_seconds);
    });
  }

  const std::shared_ptr<Backend>& backend_;
  RunSpec run_;
  const SimulationOptions& options_;
  SimulationResult& result_;
  SearchRecord record_;
  Runner runner_{[this] { return backend_; }};
  Watchdog watchdog_;
};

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
      trace, options.out,
      fmt::format("{}-{}{}", result.invariant,
                  IsCallsOnly(trace) ? "calls-" : "", result.seed));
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

uint64_t FirstSeed(const SimulationOptions& options) {
  return options.seed + (options.vary.empty() ? SeedOffsetOfTestRun() : 0);
}

SearchRecord SearchInTest(const std::shared_ptr<Backend>& backend, RunSpec run,
                          const SimulationOptions& options,
                          SimulationResult& result) {
  return TestSearch(backend, std::move(run), options, result).Search();
}

void ConcludeSearch(const SearchRecord& record,
                    const SimulationOptions& options,
                    SimulationResult& result) {
  Conclude(record, result);
  if (!result) return;
  const uint64_t first = FirstSeed(options);
  fmt::print(
      stderr, "\nNo violation in {} with {}{}.\n", Plural(result.runs, "run"),
      result.runs == 1
          ? fmt::format("seed {}", first)
          : fmt::format("seeds {} to {}", first, first + result.runs - 1),
      result.calls == 0
          ? ""
          : fmt::format(", nor in {} calls of the state machine alone",
                        result.calls));
}

}  // namespace harness

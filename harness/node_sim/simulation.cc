#include "harness/node_sim/simulation.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <system_error>
#include <utility>

#include "harness/backends/node/image_tally.h"
#include "harness/backends/node/node_backend.h"
#include "harness/node_sim/folder_report.h"
#include "harness/node_sim/test_search.h"
#include "harness/run/guide/recipe.h"
#include "harness/run/run.h"
#include "harness/trace/minimize/budget.h"
#include "harness/trace/regression.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/trace/watchdog.h"
#include "harness/view/presenter.h"
#include "raft/base/error.h"

namespace harness {
namespace {

using BackendPtr = std::shared_ptr<Backend>;

std::string DescribeStale(const std::string& path, const Trace& trace,
                          const Regression& regression) {
  return fmt::format(
      "{} is stale: {}Search for the bug again. If the trace still fails with "
      "the bug, {}run `replay --accept`.",
      path, Describe(trace, regression),
      regression.other_results != 0 || regression.result.drawn != 0 ||
              regression.of_original
          ? ""
          : fmt::format("set `accepted_no_ops: {}` in it, or ",
                        regression.result.no_ops));
}

}  // namespace

SimulationResult Simulate(const Workload& workload,
                          const SimulationOptions& options) {
  SimulationResult result;

  const raft::Result<BackendPtr> backend =
      node_sim::OpenNodeBackend({workload});
  if (!backend) return WithError(result, backend.error());
  RunSpec run;
  run.pinned = options.set;
  (void)node_sim::TakeImageTally();  // That of earlier replays.
  ConcludeSearch(SearchInTest(*backend, run, options, result), options, result);
  if (!result.trace_path.empty()) {
    fmt::print(stderr,
               "  replay it: harness::ReplayTrace(workload, \"{0}\"), or the "
               "command `replay {0}` of the workload's program\n",
               result.trace_path);
  }
  ReportOnRealFolders(FailureDirectory(options.out));
  return result;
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
  Watchdog watchdog({.advice = ""});
  watchdog.Watch("the replay", "harness::ReplayTrace with " + path,
                 DefaultWatchdogSeconds(trace->actions.size()));
  // A corrected state machine may lead to other fingerprints.
  trace->backend = *backend;
  const auto replay = [&] {
    return TestRegression(*trace, {.other_seeds = options.other_seeds});
  };
  Regression regression = replay();
  // An earlier test may have started a thread that the state machine needs.
  if (const auto& error = (*backend)->error();
      error && trace->isolation_ms != 0) {
    fmt::print(stderr, "raftproof: {}\n  replaying without isolation\n",
               error->Text());
    (*backend)->ClearError();
    trace->isolation_ms = 0;
    regression = replay();
  }
  if (regression.of_original) {
    *trace = OriginalOf(*trace);
    fmt::print(stderr, "raftproof: {}: {}", path, kOriginalFollows);
  }
  SearchRecord record = RecordOf(*trace, regression, !options.fail_if_stale);
  record.coverage.Add({.undecided = result.undecided});
  trace->violation.reset();
  if (const auto& found = regression.result.violation)
    *trace = TraceOf(*trace, {*found, regression.jitter_seed});
  if (const auto& error = (*backend)->error()) return WithError(result, *error);
  result.runs = 1;
  result.actions = trace->actions.size();
  if (regression.is_outdated()) {
    const uint64_t no_ops = regression.result.no_ops;
    result.stale_actions =
        no_ops - std::min(no_ops, regression.accepted_no_ops);
    result.stale_results = regression.other_results;
    result.stale_requests = regression.result.drawn;
    const std::string text = DescribeStale(path, *trace, regression);
    fmt::print(stderr, "raftproof: {}\n", text);
    if (options.fail_if_stale) result.error = text;
  }
  const auto& violation = trace->violation;
  if (violation) result.invariant = violation->invariant;
  Conclude(record, result);
  if (!violation) return result;
  result.evidence = violation->evidence;
  result.seed = trace->seed;
  result.trace_actions = trace->actions.size();
  result.trace_path = path;
  result.explanation = StoryText(FramesOf(*trace, ""));
  fmt::print(stderr, "{}", result.explanation);
  return result;
}

}  // namespace harness

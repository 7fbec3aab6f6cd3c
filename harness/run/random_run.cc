#include "harness/run/random_run.h"

#include <utility>

#include "harness/action/crash/interrupts.h"
#include "harness/run/run.h"
#include "harness/trace/replay.h"

namespace harness {

raft::Result<Trace> TraceOfRandomRun(const Trace& like,
                                     std::span<const std::string> pinned,
                                     uint64_t seed, uint64_t steps) {
  RunSpec spec;
  spec.seed = seed;
  spec.steps = steps;
  spec.settles = false;
  spec.keeps_actions = true;
  spec.pinned.assign(pinned.begin(), pinned.end());
  spec.settings = ClusterOf(like).settings;
  spec.settings.options.clear();
  Trace trace;
  trace.backend = BackendOf(like);
  auto result = Runner().RunOn(*trace.backend, spec, &stop_requested, trace);
  if (!result) return std::unexpected(result.error());
  if (result->cut_short)
    return raft::Fail(raft::ErrorCode::kStopped, "the search was interrupted");
  trace.actions = std::move(result->actions);
  if (const auto& violation = result->violation) Confirm(trace, *violation);
  if (const auto& error = trace.backend->error())
    return std::unexpected(*error);
  return trace;
}

}  // namespace harness

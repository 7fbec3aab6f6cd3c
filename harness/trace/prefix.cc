#include "harness/trace/prefix.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/action/apply.h"
#include "harness/action/host.h"
#include "harness/trace/replay.h"
#include "harness/trace/run_in_progress.h"

namespace harness {
namespace {

raft::Term HighestTerm(const World& world) {
  raft::Term highest = 0;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    highest = std::max(highest, world.member(id).View().term);
  }
  return highest;
}

// The action after the first `actions` completes the run.
raft::Result<TracePrefix> BeforeTheEnd(const Trace& trace, uint64_t actions,
                                       std::optional<uint64_t> step) {
  if (step) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("--step {}: action {} ends the run, so no further action "
                    "could have an effect; use --step {}",
                    *step, actions + 1, actions));
  }
  raft::Result<TracePrefix> prefix = PrefixOf(trace, actions);
  if (prefix) {
    prefix->warnings.push_back(
        fmt::format("action {} ends the run, so the search continues before it",
                    actions + 1));
  }
  return prefix;
}

}  // namespace

raft::Result<TracePrefix> PrefixOf(const Trace& trace,
                                   std::optional<uint64_t> step) {
  if (auto valid = CheckContinuable(trace); !valid)
    return std::unexpected(valid.error());
  const uint64_t count = step.value_or(trace.actions.size());
  if (count > trace.actions.size()) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      fmt::format("--step {}: the trace has {} actions", count,
                                  trace.actions.size()));
  }
  const RunInProgress running([&] { return trace; });
  TracePrefix prefix = {.trace = {}, .world = InitialWorld(trace)};
  World& world = prefix.world;
  SetCluster(prefix.trace, ClusterOf(trace));
  prefix.trace.seed = trace.seed;
  prefix.trace.backend = BackendOf(trace);
  prefix.highest_term = HighestTerm(world);
  const std::optional<raft::Error>& error = prefix.trace.backend->error();
  const size_t comparable = ComparableActions(trace);
  Applier applier;
  for (uint64_t i = 0; i < count; ++i) {
    const auto violation = applier.Apply(world, trace.actions[i]);
    if (error) break;
    if (violation || IsOver(world)) {
      if (!step) return PrefixOf(trace, i);
      return raft::Fail(
          raft::ErrorCode::kBadConfig,
          fmt::format("--step {}: action {} violates {}", count, i + 1,
                      violation ? violation->invariant
                                : "an ignored invariant, which ends the run"));
    }
    if (HostOf(world).HasEnded()) return BeforeTheEnd(trace, i, step);
    prefix.trace.actions.push_back(trace.actions[i]);
    prefix.highest_term = std::max(prefix.highest_term, HighestTerm(world));
    if (prefix.warnings.empty() && i < comparable &&
        world.GetFingerprint() != trace.fingerprints[i]) {
      prefix.warnings.push_back(fmt::format(
          "from action {} on, the states differ from the recorded ones",
          i + 1));
    }
  }
  if (error) return std::unexpected(*error);
  world.crash = nullptr;  // Other actions will follow.
  if (world.record.no_ops != 0) {
    prefix.warnings.push_back(
        fmt::format("{} of the first {} actions were not applicable",
                    world.record.no_ops, count));
  }
  return prefix;
}

}  // namespace harness

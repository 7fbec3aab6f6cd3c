#include "harness/run/calls_engine.h"

#include <algorithm>
#include <array>
#include <bit>

#include "harness/trace/calls_input.h"

namespace harness {
namespace {

RunSpec CallsOnly(const RunSpec& cluster, uint64_t draws, uint64_t length) {
  RunSpec calls;
  calls.seed = cluster.seed;
  calls.draws = draws;
  calls.steps = length;
  calls.settles = false;
  calls.settings = cluster.settings;
  calls.settings.calls_only = true;
  return calls;
}

}  // namespace

raft::Result<uint64_t> CountRunsOfCalls(const Backend& backend,
                                        const RunSpec& first) {
  const bool has_only_calls = first.only == kOnlyCalls;
  if (!first.only.empty() && !has_only_calls && first.only != kOnlyClusters) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "`only` must be `calls`, `clusters` or empty");
  }
  if (!backend.TestsAStateMachine() || first.parent || first.from) {
    if (!has_only_calls) return 0;
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "a search of calls alone needs a state machine, and "
                      "takes no recipe and no trace to start from");
  }
  if (first.only == kOnlyClusters) return 0;
  return std::max<uint64_t>(
      StepsOf(first, kLively) / backend.ActionsPerRunOfCalls(), 1);
}

RunSpec RunOfCalls(const RunSpec& cluster, uint64_t run, uint64_t runs,
                   const WorkloadSizes& sizes) {
  // By trailing zeros, so each is half as frequent as the last.
  constexpr auto kLengths =
      std::to_array<uint64_t>({40, 60, 120, 240, 480, 1000, 4000});
  const uint64_t number = ((cluster.seed - 1) * runs) + run + 1;
  const size_t level =
      std::min<size_t>(std::countr_zero(number), kLengths.size() - 1);
  return CallsOnly(cluster, number, std::min(CallsMax(sizes), kLengths[level]));
}

RunSpec MeasuringRun(const RunSpec& cluster) {
  constexpr uint64_t kCalls = 160;  // About the commands of a long cluster run.
  return CallsOnly(cluster, /*draws=*/0, kCalls);
}

void RestrictToCalls(const Backend& backend, const RunSpec& first,
                     SearchRecord& record) {
  for (const std::string& setting : first.pinned)
    record.ineffective[setting] = "calls alone have no cluster";
  record.restrictions.emplace_back(
      backend.properties.empty()
          ? "no cluster ran"
          : "no cluster ran, so no `properties` were checked");
}

}  // namespace harness

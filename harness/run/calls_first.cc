// The runs of calls alone with which a search of a state machine begins.
#include <algorithm>
#include <array>
#include <bit>

#include "harness/run/run.h"

namespace harness {
namespace {

RunSpec CallsOnly(const RunSpec& run, uint64_t seed, uint64_t length) {
  RunSpec calls;
  calls.seed = seed;
  calls.steps = length;
  calls.settles = false;
  calls.settings = run.settings;
  calls.settings.calls_only = true;
  return calls;
}

}  // namespace

uint64_t CountRunsOfCalls(const Backend& backend, const RunSpec& first,
                          uint64_t actions) {
  // A longer search has as many as one of this length.
  constexpr uint64_t kActionsMax = 1'000'000;
  const uint64_t actions_per_run = backend.ActionsPerRunOfCalls();
  if (actions_per_run == 0 || !first.calls_first || first.parent || first.from)
    return 0;
  return std::max<uint64_t>(std::min(actions, kActionsMax) / actions_per_run,
                            1);
}

RunSpec RunOfCalls(const RunSpec& run, const WorkloadSizes& sizes) {
  // By the trailing zeros of the seed, so each is half as frequent as the last.
  constexpr auto kLengths =
      std::to_array<uint64_t>({40, 60, 120, 240, 480, 1000, 4000});
  constexpr uint64_t kBytesMax = uint64_t{16} << 20U;
  const size_t level =
      std::min<size_t>(std::countr_zero(run.seed), kLengths.size() - 1);
  const uint64_t fitting = kBytesMax / (1 + sizes.command + sizes.result);
  return CallsOnly(run, run.seed,
                   std::clamp(fitting, kLengths.front(), kLengths[level]));
}

RunSpec MeasuringRun(const RunSpec& run) {
  constexpr uint64_t kCalls = 160;  // About the commands of a long cluster run.
  return CallsOnly(run, /*seed=*/0, kCalls);
}

}  // namespace harness

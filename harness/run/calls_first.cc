// The runs of calls alone with which a search of a state machine begins.
#include <algorithm>

#include "harness/run/run.h"

namespace harness {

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

RunSpec RunOfCalls(const RunSpec& run) {
  RunSpec calls;
  calls.seed = run.seed;
  calls.settles = false;
  calls.settings = run.settings;
  calls.settings.calls_only = true;
  return calls;
}

}  // namespace harness

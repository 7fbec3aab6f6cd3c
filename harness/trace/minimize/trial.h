// Trial: runs a candidate to find out whether it still has the violation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/trace/minimize/candidate.h"
#include "harness/trace/renaming.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness::minimize {

struct TrialResult {
  std::optional<invariants::Violation> violation;
  // The actions that had an effect, up to the violation, as they were renamed.
  std::vector<Step> steps;
  // The most messages among which a renaming could choose (see Rename).
  size_t choice = 0;
  bool at_end = false;  // The checks at the end of the run found the violation.
  uint64_t actions = 0;         // With those of a liveness phase.
  std::vector<CallsRun> calls;  // See Host::AsCalls.
};

struct TrialOptions {
  Renaming renaming = Renaming::kNone;
  // A liveness phase in which a safety invariant is violated becomes the
  // actions that it consists of.
  bool unroll = false;
  bool checks_end = true;  // False skips the costly checks at the end of a run.
  bool wants_calls = false;
};

// `world` is the candidate's cluster before its first action.
TrialResult RunTrial(World world, const std::vector<Step>& steps,
                     const TrialOptions& options);

}  // namespace harness::minimize

// The property that no schedule violates an invariant, checked by RapidCheck.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/fuzz/space.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/trace/trace.h"
#include "invariants/view.h"
#include "raft/base/error.h"

namespace harness {

struct Counterexample {
  Schedule schedule;                // After shrinking.
  Trace trace;                      // Of that schedule, with fingerprints.
  invariants::Violation violation;  // Shrinking keeps the signature.
  uint64_t generated_steps = 0;     // Before shrinking.
};

struct CaseResult {
  uint64_t actions = 0;  // Without those of shrinking.
  std::optional<Counterexample> counterexample;
};

// Checks the one case that RapidCheck generates from `seed`. An error is the
// space's.
raft::Result<CaseResult> CheckCase(ScheduleSpace& space, uint64_t seed);

}  // namespace harness

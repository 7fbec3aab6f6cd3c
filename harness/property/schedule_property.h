// The property that no schedule violates an invariant, checked by RapidCheck.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "harness/strategy/schedule/schedule.h"
#include "harness/strategy/schedule/space.h"
#include "harness/trace/trace.h"
#include "invariants/view.h"
#include "raft/base/error.h"

namespace harness {

struct Counterexample {
  Schedule schedule;                // After shrinking.
  Trace trace;                      // Of that schedule, after Repeat.
  invariants::Violation violation;  // Shrinking keeps the signature.
  uint64_t generated_steps = 0;     // Before shrinking.
};

struct CaseResult {
  RunCoverage coverage;  // Without the runs of shrinking.
  std::optional<Counterexample> counterexample;
  std::string nondeterminism;
};

// Checks the one case that RapidCheck generates from `seed`. Shrinking ends
// when `has_time` returns false. An error is the space's.
raft::Result<CaseResult> CheckCase(ScheduleSpace& space, uint64_t seed,
                                   bool checks_determinism,
                                   const std::function<bool()>& has_time);

}  // namespace harness

// What a trace file records, for `replay --facts`, `--strip` and `--keep`.
#pragma once

#include <nlohmann/json.hpp>

#include "harness/trace/replay.h"
#include "harness/trace/trace.h"

namespace harness {

// The keys are in docs/failures.md. With its backend, a trace omits the
// settings that the backend does not take.
nlohmann::json FactsOf(const Trace& trace);

// Without its fingerprints, goals and counts of inapplicable actions, which
// hold only for the code that recorded it.
Trace Stripped(Trace trace);

// Stripped, and with the goals and the count of `replay`.
Trace WithGoalsOf(const ReplayResult& replay, Trace trace);

}  // namespace harness

// Converts a trace of an earlier release when it is loaded, so that it keeps
// its meaning under today's invariants and signatures.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/action/backend/cluster.h"
#include "harness/world/setup.h"

namespace harness {

// The fields of a stored trace that show what it meant.
struct TraceOrigin {
  uint32_t fingerprint_version = 0;  // 0: a person wrote the trace.
  std::string_view violated;         // The invariant. Empty: none.
  bool older_checks = false;         // It has only the checks of 0.6.0.
};

// Changes only `ignore` and `known`, and is idempotent.
void ConvertOlderSettings(const TraceOrigin& origin, const Setup& setup,
                          SubjectSettings& settings);

}  // namespace harness

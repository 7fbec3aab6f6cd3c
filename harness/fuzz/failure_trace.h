// The traces that a schedule fuzzer leaves in the current directory.
#pragma once

#include <string_view>

#include "harness/strategy/schedule/space.h"
#include "harness/trace/trace.h"

namespace harness {

// Writes CAUSE-fuzz.textproto, and prints that name or the error.
void KeepFailureTrace(const Trace& trace, std::string_view cause);

// While it lives, a sanitizer's error in this thread leaves the trace of the
// space's unfinished run.
class TraceOnSanitizerError {
 public:
  explicit TraceOnSanitizerError(const ScheduleSpace& space);
  TraceOnSanitizerError(const TraceOnSanitizerError&) = delete;
  TraceOnSanitizerError& operator=(const TraceOnSanitizerError&) = delete;
  ~TraceOnSanitizerError();
};

}  // namespace harness

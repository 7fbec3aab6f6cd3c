// The traces that a schedule fuzzer leaves in the current directory.
#pragma once

#include <string_view>

#include "harness/trace/trace.h"

namespace harness {

// Writes CAUSE-fuzz.textproto, and prints that name or the error.
void KeepFailureTrace(const Trace& trace, std::string_view cause);

// While it lives, a sanitizer's error in this thread leaves the trace of the
// run in progress.
class TraceOnSanitizerError {
 public:
  TraceOnSanitizerError();
  TraceOnSanitizerError(const TraceOnSanitizerError&) = delete;
  TraceOnSanitizerError& operator=(const TraceOnSanitizerError&) = delete;
  ~TraceOnSanitizerError();
};

}  // namespace harness

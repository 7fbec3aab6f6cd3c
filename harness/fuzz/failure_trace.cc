#include "harness/fuzz/failure_trace.h"

#include <fmt/format.h>

#include <cstdio>
#include <string>
#include <utility>

#include "harness/action/crash/isolation.h"
#include "harness/trace/run_in_progress.h"

namespace harness {
namespace {

thread_local bool is_fuzzing = false;

}  // namespace

void KeepFailureTrace(const Trace& trace, std::string_view cause) {
  const std::string path = fmt::format("{}-fuzz.textproto", cause);
  const raft::Result<void> written = WriteTrace(path, trace);
  fmt::print(stderr, "  {}\n",
             written ? "the trace is in " + path
                     : std::string(written.error().Text()));
}

TraceOnSanitizerError::TraceOnSanitizerError() { is_fuzzing = true; }

TraceOnSanitizerError::~TraceOnSanitizerError() { is_fuzzing = false; }

// Every sanitizer calls this to print the last line of its report. libFuzzer
// occupies the only death callback.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" void __sanitizer_report_error_summary(const char* summary) {
  fmt::print(stderr, "{}\n", summary);
  const RunInProgress* const running = RunInProgress::Innermost();
  if (!std::exchange(is_fuzzing, false) || running == nullptr) return;
  Trace trace = running->trace();
  trace.isolation_ms = DefaultHangMilliseconds();
  KeepFailureTrace(trace, "sanitizer");
  fmt::print(stderr, "  replay it with a program that has this sanitizer\n");
}

}  // namespace harness

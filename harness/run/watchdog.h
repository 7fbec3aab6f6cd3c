// Watchdog: reports a crash or an endless loop in the code under test, with
// the command that reproduces it.
#pragma once

#include <atomic>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness {

// The default limit, in seconds, for a run of `actions` actions. It grows with
// the run because the final history check does, and under sanitizers.
double DefaultWatchdogSeconds(uint64_t actions);

// Watches the thread that creates it; only that thread may use or destroy it.
//
// After SIGSEGV (a stack overflow too), SIGBUS, SIGFPE, SIGILL, SIGABRT or a
// fatal sanitizer report, it writes these lines to stderr:
//
//   raftproof: the run crashed with SIGSEGV
//     reproduce it: COMMAND
//     add --isolate to get a stack and a trace
//
// The process then ends as it would have without a watchdog. A thread that
// exceeds its limit gets a similar report, and the process ends with SIGXCPU.
// harness/support/crash_report.py parses these lines.
//
// The limit counts this thread's CPU time since its last action began, so
// neither a long run nor a paused process nor a loaded machine exceeds it.
class Watchdog {
 public:
  // REQUIRES: this thread has no other watchdog.
  Watchdog();
  ~Watchdog();
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

  // Starts to watch new work. `activity` is the subject of the report, such as
  // "the run". Without `limit_seconds` only crashes are reported.
  void Watch(std::string_view activity, std::string_view command,
             std::optional<double> limit_seconds);

 private:
  static void InstallHandlers();
  static void OnFatalSignal(int signal);
  static void OnSanitizerDeath();
  static void OnTimer(int signal);
  static void Report(std::string_view event, std::string_view detail);

  void InstallSignalStack();
  void StartTimer();

  // Prepared in advance, because a signal handler cannot allocate.
  std::string report_prefix_;
  std::string report_suffix_;
  std::string limit_text_;
  std::optional<double> limit_seconds_;
  std::atomic<int64_t> stalled_periods_ = 0;
  std::vector<char> signal_stack_;  // Empty if the thread already had one.
  std::optional<timer_t> timer_;
};

// ReadTraceOrBytes, which executes a fuzzer's input in order to decode it. On
// return `watchdog` still watches `activity`, with `limit_seconds` or else the
// default limit for a trace of this length.
raft::Result<Trace> ReadWatchedTrace(const std::string& path,
                                     const OpenBackend& node,
                                     Watchdog& watchdog,
                                     std::string_view activity,
                                     std::string_view command,
                                     std::optional<double> limit_seconds);

}  // namespace harness

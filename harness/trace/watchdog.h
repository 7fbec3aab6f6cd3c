// Watchdog: reports a crash, an exit or a hang in the code under test, with
// the command that reproduces it.
#pragma once

#include <atomic>
#include <cstdint>
#include <ctime>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/crash/sleep_monitor.h"
#include "harness/trace/run_in_progress.h"

namespace harness {

// The default limit, in seconds, for a run of `actions` actions. It grows with
// the run because the final history check does, and under sanitizers.
double DefaultWatchdogSeconds(uint64_t actions);

struct WatchdogOptions {
  // Where it leaves the trace of a RunInProgress. Empty: nowhere.
  std::string folder = {};
  // Returns the command for that trace. Null in a test.
  std::function<std::string(const std::string& path)> replay_command = nullptr;
  std::string_view limit_option = "--watchdog";
  std::string advice = "add --isolate to get a stack and a trace";
  // The model checker may work for long between two actions.
  bool limits_only_actions = false;
  // Otherwise the trace replaces a long command, if it can be written.
  bool prints_long_commands = false;
};

// Watches the thread that creates it; only that thread may use or destroy it.
//
// After SIGSEGV (a stack overflow too), SIGBUS, SIGFPE, SIGILL, SIGABRT or a
// fatal sanitizer report, it writes these lines to stderr:
//
//   raftproof: the run crashed with SIGSEGV
//     reproduce it: COMMAND
//     add --isolate to get a stack and a trace
//     replay it: COMMAND
//
// The process then ends as it would have without a watchdog. A thread that
// exceeds its limit gets a similar report, and the process ends with SIGXCPU.
// After a call of exit, it ends with code 1. A Successor replaces these ends.
// harness/support/crash_report.py parses these lines.
//
// The limit counts this thread's CPU time since its last action began, so
// neither a long run nor a paused process nor a loaded machine exceeds it. It
// also applies to the time that all threads sleep during one action.
class Watchdog {
 public:
  // REQUIRES: this thread has no other watchdog.
  explicit Watchdog(WatchdogOptions options = {});
  // For a thread that shares the work of `parent`, which may be null. It does
  // not detect sleep, because that forks the process.
  explicit Watchdog(const Watchdog* parent);
  ~Watchdog();
  Watchdog(const Watchdog&) = delete;
  Watchdog& operator=(const Watchdog&) = delete;

  // Starts to watch new work. `activity` is the subject of the report, such as
  // "the run". Without `limit_seconds` only crashes are reported.
  void Watch(std::string_view activity, std::string_view command,
             std::optional<double> limit_seconds);

  // This thread's watchdog, if it is watching.
  static const Watchdog* Current();

 private:
  static void InstallHandlers();
  static void OnFatalSignal(int signal);
  static void OnSanitizerDeath();
  static void OnTimer(int signal);
  static void OnExit();
  // `signal` ends the process if the report fails. False if nothing is watched.
  static bool Report(std::string_view event, std::string_view detail,
                     int signal);

  void Install();
  void Arm();
  void Disarm();
  // Returns false if it has left no trace.
  bool KeepTrace(bool hangs) const;
  void InstallSignalStack();
  void StartTimer();

  WatchdogOptions options_;
  pid_t process_ = 0;
  const RunInProgress* const& running_ = RunInProgress::Innermost();
  std::optional<SleepMonitor> monitor_;
  std::atomic<Heartbeat> beat_ = Heartbeat::kOutside;  // Without a monitor.
  // Prepared in advance, because a signal handler cannot allocate.
  std::string report_prefix_;
  std::string report_suffix_;
  std::string withheld_;  // The lines with a command that is too long.
  std::string limit_text_;
  std::string sleep_text_;
  std::optional<double> limit_seconds_;
  std::atomic<int64_t> stalled_periods_ = 0;
  std::vector<char> signal_stack_;  // Empty if the thread already had one.
  std::optional<timer_t> timer_;
};

}  // namespace harness

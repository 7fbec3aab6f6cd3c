#include "harness/trace/watchdog.h"

#include <fmt/format.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <mutex>
#include <system_error>
#include <utility>

#include "harness/action/crash/isolation.h"
#include "harness/flags/printable_length.h"
#include "harness/trace/files.h"
#include "harness/trace/successor.h"
#include "raft/base/check.h"

// Null unless a sanitizer runtime is linked.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] void __sanitizer_set_death_callback(void (*)());

namespace harness {
namespace {

constexpr int kTimerSignal = SIGVTALRM;
constexpr int64_t kPeriodsPerSecond = 10;
constexpr size_t kSignalStackBytes = size_t{256} << 10;

struct FatalSignal {
  int number = 0;
  std::string_view name;
};
constexpr std::array<FatalSignal, 5> kFatalSignals = {{{SIGSEGV, "SIGSEGV"},
                                                       {SIGBUS, "SIGBUS"},
                                                       {SIGFPE, "SIGFPE"},
                                                       {SIGILL, "SIGILL"},
                                                       {SIGABRT, "SIGABRT"}}};

// This thread's watchdog while its fields are safe to read in a handler.
constinit thread_local std::atomic<Watchdog*> armed = nullptr;
constinit thread_local bool has_watchdog = false;
// It reports for the threads of the code under test, which have none.
constinit std::atomic<Watchdog*> last_armed = nullptr;
// The first failure's thread and signal.
constinit std::atomic<pid_t> reporter = 0;
constinit std::atomic<int> reported_signal = 0;
// What the report must still print if no trace replaces it.
constinit std::atomic<const std::string*> pending_lines = nullptr;

bool HasSanitizer() { return __sanitizer_set_death_callback != nullptr; }

bool HasHandler(int signal) {
  struct sigaction current = {};
  sigaction(signal, nullptr, &current);
  return current.sa_handler != SIG_DFL && current.sa_handler != SIG_IGN;
}

void Unblock(int signal) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
}

void PrintPendingLines() {
  const std::string* const lines = pending_lines.exchange(nullptr);
  while (lines != nullptr &&
         write(STDERR_FILENO, lines->data(), lines->size()) < 0 &&
         errno == EINTR) {
  }
}

[[noreturn]] void DieWith(int signal) {
  PrintPendingLines();
  std::signal(signal, SIG_DFL);
  Unblock(signal);
  std::raise(signal);
  // Process 1 of a container ignores the signals that it sends to itself.
  _exit(128 + signal);
}

iovec Piece(std::string_view text) {
  return {.iov_base = const_cast<char*>(text.data()), .iov_len = text.size()};
}

}  // namespace

double DefaultWatchdogSeconds(uint64_t actions) {
  const double base = DefaultHangMilliseconds() / 1000.0;
  const uint64_t millions = actions / 1'000'000;
  return base * static_cast<double>(1 + millions);
}

Watchdog::Watchdog(WatchdogOptions options) : options_(std::move(options)) {
  Install();
  try {
    heartbeat = &monitor_.emplace(kTimerSignal).beat();
  } catch (const std::system_error& error) {
    fmt::print(stderr, "raftproof: deadlocks will not be detected: {}\n",
               error.what());
  }
}

Watchdog::Watchdog(const Watchdog* parent) {
  if (parent == nullptr) return;
  Install();
  options_ = parent->options_;
  report_prefix_ = parent->report_prefix_;
  report_suffix_ = parent->report_suffix_;
  withheld_ = parent->withheld_;
  limit_seconds_ = parent->limit_seconds_;
  Arm();
}

const Watchdog* Watchdog::Current() { return armed; }

void Watchdog::Install() {
  RAFT_CHECK(!has_watchdog, "a thread has two watchdogs");
  has_watchdog = true;
  static std::once_flag installed;
  std::call_once(installed, InstallHandlers);
  // exit destroys this before the static objects, which the trace needs.
  struct ExitGuard {
    ~ExitGuard() {
      if (armed != nullptr) OnExit();
    }
  };
  thread_local const ExitGuard guard;
  process_ = getpid();
  heartbeat = &beat_;
  InstallSignalStack();
  StartTimer();
}

Watchdog::~Watchdog() {
  Disarm();
  heartbeat = nullptr;
  has_watchdog = false;
  if (timer_) timer_delete(*timer_);
  if (signal_stack_.empty()) return;
  stack_t none = {};
  none.ss_flags = SS_DISABLE;
  sigaltstack(&none, nullptr);
}

void Watchdog::Watch(std::string_view activity, std::string_view command,
                     std::optional<double> limit_seconds) {
  Disarm();
  // The leading newline ends a progress line on a terminal.
  report_prefix_ = fmt::format("\nraftproof: {} ", activity);
  withheld_ = fmt::format("  reproduce it: {}\n", command);
  if (!options_.advice.empty() && !command.contains(" --isolate") &&
      !command.contains(" --subject") && !Successor::IsWaiting()) {
    withheld_ += "  " + options_.advice + "\n";
  }
  report_suffix_ = "\n";
  if (options_.prints_long_commands || IsShortCommand(command))
    report_suffix_ += std::exchange(withheld_, {});
  limit_seconds_ = limit_seconds;
  Arm();
}

void Watchdog::Arm() {
  const double seconds = limit_seconds_.value_or(0);
  const auto text = [&](std::string_view what) {
    return fmt::format("{:g} s of {} ({} sets the limit)", seconds, what,
                       options_.limit_option);
  };
  limit_text_ = text("CPU time");
  sleep_text_ = text("sleep");
  if (monitor_) monitor_->SetLimit(seconds);
  NoteProgress();
  last_armed = armed = this;
}

void Watchdog::Disarm() {
  armed = nullptr;
  Watchdog* self = this;
  last_armed.compare_exchange_strong(self, nullptr);
}

void Watchdog::InstallHandlers() {
  struct sigaction timer = {};
  timer.sa_handler = OnTimer;
  timer.sa_flags = SA_RESTART | SA_ONSTACK;
  sigaction(kTimerSignal, &timer, nullptr);

  struct sigaction fatal = {};
  fatal.sa_handler = OnFatalSignal;
  fatal.sa_flags = SA_ONSTACK | SA_NODEFER;
  for (const FatalSignal& signal : kFatalSignals) {
    // A sanitizer keeps its handlers: it prints its report and calls back.
    if (HasSanitizer() && HasHandler(signal.number)) continue;
    sigaction(signal.number, &fatal, nullptr);
  }
  if (HasSanitizer()) __sanitizer_set_death_callback(OnSanitizerDeath);
  std::atexit(OnExit);
  std::at_quick_exit(OnExit);
}

// The handler of a stack overflow needs a stack of its own.
void Watchdog::InstallSignalStack() {
  stack_t stack = {};
  sigaltstack(nullptr, &stack);
  if ((stack.ss_flags & SS_DISABLE) == 0) return;  // A sanitizer's.
  signal_stack_.resize(kSignalStackBytes);
  stack = {};
  stack.ss_sp = signal_stack_.data();
  stack.ss_size = signal_stack_.size();
  sigaltstack(&stack, nullptr);
}

// A timer, not a monitor thread: a second thread would take malloc and
// shared_ptr off their single-threaded fast paths.
void Watchdog::StartTimer() {
  sigevent event = {};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = kTimerSignal;
  event._sigev_un._tid = gettid();  // glibc 2.36 has no public name for it.
  timer_t timer = {};
  if (timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer) != 0) {
    fmt::print(stderr,
               "raftproof: endless loops will not be detected: cannot create "
               "a CPU timer: {}\n",
               std::generic_category().message(errno));
    return;
  }
  timer_ = timer;
  const timespec period = {.tv_sec = 0,
                           .tv_nsec = 1'000'000'000 / kPeriodsPerSecond};
  const itimerspec schedule = {.it_interval = period, .it_value = period};
  timer_settime(timer, 0, &schedule, nullptr);
  Unblock(kTimerSignal);
}

void Watchdog::OnFatalSignal(int signal) {
  for (const FatalSignal& fatal : kFatalSignals) {
    if (fatal.number == signal) Report("crashed with ", fatal.name, signal);
  }
  DieWith(signal);
}

void Watchdog::OnSanitizerDeath() {
  Report("was stopped by ", "a sanitizer", SIGABRT);
}

void Watchdog::OnExit() {
  if (Report("was ended by ", "a call of exit", SIGABRT)) _exit(1);
}

void Watchdog::OnTimer(int /*signal*/) {
  Watchdog* const self = armed;
  if (self == nullptr || !self->limit_seconds_) return;
  constexpr std::string_view kHangs = "hangs: no action finished in ";
  if (*heartbeat == Heartbeat::kBlocked) {
    Report(kHangs, self->sleep_text_, SIGXCPU);
    DieWith(SIGXCPU);
  }
  if (made_progress.exchange(false) || (self->options_.limits_only_actions &&
                                        *heartbeat == Heartbeat::kOutside)) {
    self->stalled_periods_ = 0;
    return;
  }
  const auto periods = static_cast<double>(++self->stalled_periods_);
  if (periods < *self->limit_seconds_ * kPeriodsPerSecond) return;
  Report(kHangs, self->limit_text_, SIGXCPU);
  DieWith(SIGXCPU);
}

bool Watchdog::Report(std::string_view event, std::string_view detail,
                      int signal) {
  const Watchdog* const self = armed != nullptr ? armed : last_armed;
  if (self == nullptr || self->process_ != getpid()) return false;
  if (pid_t first = 0; !reporter.compare_exchange_strong(first, gettid())) {
    while (first != gettid()) pause();
    DieWith(reported_signal);
  }
  reported_signal = signal;
  const std::array pieces = {Piece(self->report_prefix_), Piece(event),
                             Piece(detail), Piece(self->report_suffix_)};
  while (writev(STDERR_FILENO, pieces.data(), pieces.size()) < 0 &&
         errno == EINTR) {
  }
  // The trace needs the heap, which may be corrupt or locked.
  constexpr unsigned kTraceSecondsMax = 10;
  std::signal(SIGALRM, [](int) { DieWith(reported_signal); });
  alarm(kTraceSecondsMax);
  pending_lines = &self->withheld_;
  if (self->KeepTrace(signal == SIGXCPU)) pending_lines = nullptr;
  PrintPendingLines();
  return true;
}

bool Watchdog::KeepTrace(bool hangs) const {
  if (options_.folder.empty() || running_ == nullptr) return false;
  Trace trace = running_->trace();
  trace.fingerprints.clear();
  trace.violation.reset();
  trace.isolation_ms = HangMilliseconds(limit_seconds_);
  if (hangs) trace.isolation_ms = ReplayedHangMilliseconds(trace.isolation_ms);
  const std::string path =
      fmt::format("{}/unfinished-{}.textproto", options_.folder, trace.seed);
  raft::Result<void> written = MakeOutFolder(options_.folder);
  if (written) written = WriteTrace(path, trace);
  if (!written) {
    fmt::print(stderr, "  cannot write the trace: {}\n",
               written.error().Text());
  } else if (options_.replay_command) {
    fmt::print(stderr, "  replay it: {}\n", options_.replay_command(path));
  } else {
    fmt::print(stderr, "  full trace: {}\n", path);
  }
  if (written) Successor::HandOver(trace);
  return written.has_value();
}

}  // namespace harness

#include "harness/run/watchdog.h"

#include <fmt/format.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <mutex>
#include <system_error>

#include "harness/action/crash/isolation.h"
#include "harness/action/interpreter.h"
#include "harness/strategy/bytes.h"
#include "harness/trace/files.h"
#include "raft/base/check.h"

// Null unless a sanitizer runtime is linked.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] void __sanitizer_set_death_callback(void (*)());

namespace harness {
namespace {

constexpr int kTimerSignal = SIGVTALRM;
constexpr int64_t kPeriodsPerSecond = 10;
constexpr size_t kSignalStackBytes = size_t{128} << 10;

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

[[noreturn]] void DieWith(int signal) {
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

Watchdog::Watchdog() {
  RAFT_CHECK(!has_watchdog, "a thread has two watchdogs");
  has_watchdog = true;
  static std::once_flag installed;
  std::call_once(installed, InstallHandlers);
  InstallSignalStack();
  StartTimer();
}

Watchdog::~Watchdog() {
  armed = nullptr;
  has_watchdog = false;
  if (timer_) timer_delete(*timer_);
  if (signal_stack_.empty()) return;
  stack_t none = {};
  none.ss_flags = SS_DISABLE;
  sigaltstack(&none, nullptr);
}

void Watchdog::Watch(std::string_view activity, std::string_view command,
                     std::optional<double> limit_seconds) {
  armed = nullptr;
  std::atomic_signal_fence(std::memory_order_seq_cst);
  // The leading newline ends a progress line on a terminal.
  report_prefix_ = fmt::format("\nraftproof: {} ", activity);
  report_suffix_ = fmt::format("\n  reproduce it: {}\n", command);
  if (!command.contains(" --isolate") && !command.contains(" --subject")) {
    report_suffix_ += "  add --isolate to get a stack and a trace\n";
  }
  limit_text_ = fmt::format("{:g} s of CPU time (--watchdog sets the limit)",
                            limit_seconds.value_or(0));
  limit_seconds_ = limit_seconds;
  NoteProgress();
  armed = this;
}

void Watchdog::InstallHandlers() {
  struct sigaction timer = {};
  timer.sa_handler = OnTimer;
  timer.sa_flags = SA_RESTART | SA_ONSTACK;
  sigaction(kTimerSignal, &timer, nullptr);

  struct sigaction fatal = {};
  fatal.sa_handler = OnFatalSignal;
  fatal.sa_flags = SA_ONSTACK;
  for (const FatalSignal& signal : kFatalSignals) {
    // A sanitizer keeps its handlers: it prints its report and calls back.
    if (HasSanitizer() && HasHandler(signal.number)) continue;
    sigaction(signal.number, &fatal, nullptr);
  }
  if (HasSanitizer()) __sanitizer_set_death_callback(OnSanitizerDeath);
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
    if (fatal.number == signal) Report("crashed with ", fatal.name);
  }
  DieWith(signal);
}

void Watchdog::OnSanitizerDeath() { Report("was stopped by ", "a sanitizer"); }

void Watchdog::OnTimer(int /*signal*/) {
  Watchdog* const self = armed;
  if (self == nullptr || !self->limit_seconds_) return;
  if (made_progress.exchange(false)) {
    self->stalled_periods_ = 0;
    return;
  }
  const auto periods = static_cast<double>(++self->stalled_periods_);
  if (periods < *self->limit_seconds_ * kPeriodsPerSecond) return;
  Report("hangs: no action finished in ", self->limit_text_);
  DieWith(SIGXCPU);
}

// One system call, so that the reports of two threads do not interleave.
void Watchdog::Report(std::string_view event, std::string_view detail) {
  const Watchdog* const self = armed.exchange(nullptr);
  if (self == nullptr) return;
  const std::array pieces = {Piece(self->report_prefix_), Piece(event),
                             Piece(detail), Piece(self->report_suffix_)};
  while (writev(STDERR_FILENO, pieces.data(), pieces.size()) < 0 &&
         errno == EINTR) {
  }
}

raft::Result<Trace> ReadWatchedTrace(const std::string& path,
                                     const OpenBackend& node,
                                     Watchdog& watchdog,
                                     std::string_view activity,
                                     std::string_view command,
                                     std::optional<double> limit_seconds) {
  constexpr uint64_t kActionBytesMin = 16;  // In a trace file.
  const auto watch = [&](uint64_t actions) {
    watchdog.Watch(activity, command,
                   limit_seconds.value_or(DefaultWatchdogSeconds(actions)));
  };
  const auto bytes = ReadFile(path);
  if (!bytes) return std::unexpected(bytes.error());
  watch(bytes->size() / kActionBytesMin);
  raft::Result<Trace> trace = ParseTraceOrBytes(*bytes, path, node);
  if (trace) watch(trace->actions.size());
  return trace;
}

}  // namespace harness

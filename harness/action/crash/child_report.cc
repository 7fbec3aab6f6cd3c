#include "harness/action/crash/child_report.h"

#include <execinfo.h>
#include <fmt/format.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <span>
#include <utility>

#include "harness/action/crash/arguments.h"
#include "harness/action/crash/processes.h"

// Null unless a sanitizer runtime is linked.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] void __sanitizer_set_death_callback(void (*)());

namespace harness {
namespace {

constexpr uint32_t kSampleMilliseconds = 10;
constexpr int kBySanitizer = -1;

ChildReport* child_report = nullptr;

// stack.cc drops the frames of the handlers by the prefix of their names.
[[noreturn]] void OnChildDeath(int cause) {
  ChildReport& report = *child_report;
  std::signal(SIGPROF, SIG_IGN);
  report.cause = cause;
  report.depth = 0;  // A corrupt stack may crash the next line.
  report.depth =
      static_cast<size_t>(backtrace(report.frames.data(), kStackFramesMax));
  _exit(1);
}

void OnChildSanitizerError() { OnChildDeath(kBySanitizer); }

// The frames that stay the same between samples lead to the endless loop.
void OnChildTimer(int signal) {
  constexpr uint64_t kComparedSamples = 16;
  ChildReport& report = *child_report;
  const uint64_t samples_max = report.hang_milliseconds / kSampleMilliseconds;
  if (report.sampled_position != report.position) {
    report.sampled_position = report.position;
    report.samples = report.depth = 0;
  }
  if (++report.samples + kComparedSamples < samples_max) return;
  std::array<void*, kStackFramesMax> frames = {};
  const auto now = std::span(frames).first(
      static_cast<size_t>(backtrace(frames.data(), kStackFramesMax)));
  // Some code, such as a linker's stub, cannot be unwound.
  if (!now.empty() && now.back() == report.outermost) {
    const auto before = std::span(report.frames).first(report.depth);
    const auto same = static_cast<size_t>(
        std::mismatch(now.rbegin(), now.rend(), before.rbegin(), before.rend())
            .first -
        now.rbegin());
    report.common = before.empty() ? now.size() : std::min(report.common, same);
    report.frames = frames;
    report.depth = now.size();
  }
  if (report.samples < samples_max) return;
  report.cause = signal;
  _exit(1);
}

void InstallChildHandlers() {
  static std::array<char, size_t{256} << 10> signal_stack;
  stack_t stack = {};
  stack.ss_sp = signal_stack.data();
  stack.ss_size = signal_stack.size();
  sigaltstack(&stack, nullptr);
  struct sigaction action = {};
  action.sa_flags = SA_ONSTACK | SA_RESTART;
  action.sa_handler = OnChildDeath;
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP}) {
    sigaction(signal, &action, nullptr);
  }
  if (__sanitizer_set_death_callback != nullptr)
    __sanitizer_set_death_callback(OnChildSanitizerError);
  action.sa_handler = OnChildTimer;
  sigaction(SIGPROF, &action, nullptr);
  const timeval period = {.tv_sec = 0,
                          .tv_usec = suseconds_t{kSampleMilliseconds} * 1000};
  const itimerval timer = {.it_interval = period, .it_value = period};
  setitimer(ITIMER_PROF, &timer, nullptr);
}

}  // namespace

uint32_t DefaultHangMilliseconds() {
  return __sanitizer_set_death_callback != nullptr ? 60'000 : 10'000;
}

void ReportDeathIn(ChildReport& report) {
  child_report = &report;
  // The first call loads the unwinder, which a signal handler must not do.
  const int depth = backtrace(report.frames.data(), kStackFramesMax);
  report.outermost = report.frames[static_cast<size_t>(std::max(depth, 1) - 1)];
  InstallChildHandlers();
  report.proc_number = ProcNumber();
  report.pid = getpid();
}

bool IsIsolatedChild() { return child_report != nullptr; }

void ReportInput(const std::string& input) {
  ChildReport& report = *child_report;
  if (report.inputs_position != report.position) {
    report.inputs_bytes = 0;
    report.inputs_position = report.position;
  }
  std::string bytes;
  PackArgument(input, bytes);
  const ssize_t written = pwrite(report.inputs_file, bytes.data(), bytes.size(),
                                 static_cast<off_t>(report.inputs_bytes));
  RequireSuccess(std::cmp_equal(written, bytes.size()), "pwrite");
  report.inputs_bytes += bytes.size();
}

std::vector<std::string> FatalInputsOf(const ChildReport& report) {
  if (report.inputs_position != report.position) return {};
  std::string bytes(report.inputs_bytes, '\0');
  const ssize_t read = pread(report.inputs_file, bytes.data(), bytes.size(), 0);
  RequireSuccess(std::cmp_equal(read, bytes.size()), "pread");
  std::vector<std::string> inputs;
  for (std::string_view rest = bytes; !rest.empty();)
    UnpackArgument(inputs.emplace_back(), rest);
  return inputs;
}

invariants::Violation ViolationOf(const ChildReport& report) {
  const int status = report.status;
  const auto frames =
      std::span(report.frames).first(std::min(report.depth, kStackFramesMax));
  const auto name = [](int signal) {
    const char* const known = sigabbrev_np(signal);
    return known != nullptr ? fmt::format("SIG{}", known)
                            : fmt::format("signal {}", signal);
  };
  if (report.blocked) return HangViolation("blocked", frames);
  if (report.cause == SIGPROF)
    return HangViolation("endless loop", frames.last(std::min(report.common + 1,
                                                              frames.size())));
  if (report.cause == kBySanitizer)
    return CrashViolation("sanitizer error", frames);
  if (report.cause != 0) return CrashViolation(name(report.cause), frames);
  return CrashViolation(WIFSIGNALED(status)
                            ? name(WTERMSIG(status))
                            : fmt::format("exit code {}", WEXITSTATUS(status)),
                        {});
}

}  // namespace harness

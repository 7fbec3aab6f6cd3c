#include "harness/action/crash/isolation.h"

#include <execinfo.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/action/crash/stack.h"
#include "harness/world/printable.h"

// Null unless a sanitizer runtime is linked.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] void __sanitizer_set_death_callback(void (*)());

namespace harness {
namespace {

constexpr uint32_t kSampleMilliseconds = 10;
constexpr int kBySanitizer = -1;

// Memory that the child writes and the parent reads.
struct ChildReport {
  std::atomic<uint64_t> position = CrashPoint::kNowhere;
  bool finished = false;
  int cause = 0;  // A signal, or kBySanitizer.
  std::array<void*, kStackFramesMax> frames = {};
  size_t depth = 0;
  void* outermost = nullptr;  // The last frame of every complete stack.
  // Of the timer's samples at one position:
  uint64_t sampled_position = 0;
  uint64_t samples = 0;
  uint64_t samples_max = 0;
  size_t common = 0;  // The outermost frames that they all have.
};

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
  if (report.sampled_position != report.position) {
    report.sampled_position = report.position;
    report.samples = report.depth = 0;
  }
  if (++report.samples + kComparedSamples < report.samples_max) return;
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
  if (report.samples < report.samples_max) return;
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

// A sanitizer's summary, or else the last line, such as a failed assertion.
std::string TellingLine(std::string_view output) {
  output = output.substr(0, output.find_last_not_of('\n') + 1);
  output.remove_prefix(
      std::min(output.rfind("SUMMARY: "), output.rfind('\n') + 1));
  return Printable(output.substr(0, output.find('\n')));
}

// Its methods throw std::system_error.
class IsolatedChild {
 public:
  IsolatedChild() = default;
  IsolatedChild(const IsolatedChild&) = delete;
  IsolatedChild& operator=(const IsolatedChild&) = delete;
  ~IsolatedChild() {
    for (const int end : pipe_) {
      if (end >= 0) close(end);
    }
    if (report_ != nullptr) munmap(report_, sizeof(ChildReport));
    std::error_code ignored;
    if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
  }

  // Returns null if the run ended normally, or the backend has stopped it.
  std::shared_ptr<CrashPoint> Run(Backend& backend, const Cluster& cluster,
                                  const std::function<void(World&)>& run) {
    Prepare();
    report_->samples_max = cluster.settings.isolation_ms / kSampleMilliseconds;
    const pid_t child = fork();
    Require(child >= 0, "fork");
    if (child == 0) RunAsChild(backend, cluster, run);
    close(std::exchange(pipe_[1], -1));
    const std::string output = ReadOutput(backend);
    if (backend.error()) kill(child, SIGKILL);
    int status = 0;
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    if (report_->finished || backend.error()) return nullptr;
    invariants::Violation violation = ViolationOf(status);
    if (!output.empty())
      violation.evidence += "; output: " + TellingLine(output);
    return std::make_shared<CrashPoint>(
        CrashPoint{.position = report_->position, .violation = violation});
  }

 private:
  static void Require(bool succeeded, const std::string& what) {
    if (!succeeded)
      throw std::system_error(errno, std::generic_category(), what);
  }

  void Prepare() {
    void* const memory =
        mmap(nullptr, sizeof(ChildReport), PROT_READ | PROT_WRITE,
             MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    Require(memory != MAP_FAILED, "mmap");
    report_ = std::construct_at(static_cast<ChildReport*>(memory));
    Require(pipe2(pipe_.data(), O_CLOEXEC) == 0, "pipe");
    // A child that dies cannot remove its temporary files.
    std::string folder =
        std::filesystem::temp_directory_path() / "raftproof-XXXXXX";
    Require(mkdtemp(folder.data()) != nullptr, folder);
    folder_ = folder;
    // The first call loads the unwinder, which a signal handler must not do.
    const int depth = backtrace(report_->frames.data(), kStackFramesMax);
    report_->outermost =
        report_->frames[static_cast<size_t>(std::max(depth, 1) - 1)];
    std::fflush(nullptr);
  }

  [[noreturn]] void RunAsChild(
      Backend& backend, const Cluster& cluster,
      const std::function<void(World&)>& run) noexcept {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    dup2(pipe_[1], STDOUT_FILENO);
    dup2(pipe_[1], STDERR_FILENO);
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the child has one thread.
    setenv("TMPDIR", folder_.c_str(), 1);
    child_report = report_;
    InstallChildHandlers();
    World world = backend.Start(cluster);
    world.crash =
        std::make_shared<CrashPoint>(CrashPoint{.reached = &report_->position});
    run(world);
    report_->finished = true;
    _exit(0);
  }

  // Returns the end of the child's output.
  std::string ReadOutput(Backend& backend) const {
    constexpr size_t kKeptBytes = size_t{16} << 10;
    std::string output;
    std::array<char, 4096> buffer = {};
    pollfd readable = {.fd = pipe_[0], .events = POLLIN, .revents = 0};
    while (backend.Proceed()) {
      if (poll(&readable, 1, /*timeout=*/50) <= 0) continue;
      const ssize_t count = read(pipe_[0], buffer.data(), buffer.size());
      if (count <= 0) break;
      output.append(buffer.data(), static_cast<size_t>(count));
      output.erase(0, output.size() - std::min(output.size(), kKeptBytes));
    }
    return output;
  }

  invariants::Violation ViolationOf(int status) const {
    const auto frames = std::span(report_->frames)
                            .first(std::min(report_->depth, kStackFramesMax));
    const auto name = [](int signal) {
      const char* const known = sigabbrev_np(signal);
      return known != nullptr ? fmt::format("SIG{}", known)
                              : fmt::format("signal {}", signal);
    };
    if (report_->cause == SIGPROF)
      return HangViolation(
          frames.last(std::min(report_->common + 1, frames.size())));
    if (report_->cause == kBySanitizer)
      return CrashViolation("sanitizer error", frames);
    if (report_->cause != 0)
      return CrashViolation(name(report_->cause), frames);
    return CrashViolation(
        WIFSIGNALED(status) ? name(WTERMSIG(status))
                            : fmt::format("exit code {}", WEXITSTATUS(status)),
        {});
  }

  ChildReport* report_ = nullptr;
  std::array<int, 2> pipe_ = {-1, -1};
  std::string folder_;
};

}  // namespace

uint32_t DefaultHangMilliseconds() {
  return __sanitizer_set_death_callback != nullptr ? 60'000 : 10'000;
}

World StartIsolated(Backend& backend, const Cluster& cluster,
                    const std::function<void(World&)>& run) {
  if (cluster.settings.isolation_ms == 0 ||
      backend.can(Capability::kChildProcess)) {
    return backend.Start(cluster);
  }
  std::shared_ptr<CrashPoint> crash;
  try {
    crash = IsolatedChild().Run(backend, cluster, run);
  } catch (const std::system_error& error) {
    backend.Fail({raft::ErrorCode::kIo,
                  fmt::format("cannot isolate the run: {}", error.what())});
  }
  if (const auto& error = backend.error()) {
    crash = std::make_shared<CrashPoint>(
        CrashPoint{.position = 0,
                   .violation = {std::string(kBackendError),
                                 std::string(error->Text()), "error"}});
  }
  World world = backend.Start(cluster);
  world.crash = std::move(crash);
  return world;
}

}  // namespace harness

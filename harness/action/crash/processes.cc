#include "harness/action/crash/processes.h"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <vector>

namespace harness {
namespace {

std::vector<std::filesystem::path> ThreadFolders(pid_t proc_number) {
  std::vector<std::filesystem::path> folders;
  std::error_code error;  // The process may end meanwhile.
  for (std::filesystem::directory_iterator one(
           fmt::format("/proc/{}/task", proc_number), error);
       one != std::filesystem::directory_iterator(); one.increment(error)) {
    folders.push_back(one->path());
  }
  return folders;
}

std::string StatusOf(const std::filesystem::path& folder) {
  std::string status;
  std::getline(std::ifstream(folder / "status"), status, '\0');
  return status;
}

bool IsSleeping(const std::string& status) {
  return status.contains("\nState:\tS") && status.contains("\nTracerPid:\t0");
}

// A sanitizer sleeps in the middle of its report, while a child process looks
// up the names of the stack.
bool HasBusySymbolizer(const std::filesystem::path& thread) {
  std::ifstream children(thread / "children");
  for (pid_t child = 0; children >> child;) {
    const std::string status = StatusOf(fmt::format("/proc/{}", child));
    const bool is_symbolizer = status.starts_with("Name:\tllvm-symbolizer\n") ||
                               status.starts_with("Name:\taddr2line\n");
    if (is_symbolizer && !IsSleeping(status) && !status.contains("\nState:\tZ"))
      return true;
  }
  return false;
}

volatile sig_atomic_t helper_pid = 0;

void OnStopSignalInHelper(int signal) {
  if (getpid() == helper_pid) return;
  std::signal(signal, SIG_DFL);  // The code under test has forked.
  std::raise(signal);
}

// The parent ends a helper. A program that the code under test starts would
// inherit SIG_IGN, but `exec` resets a handler.
void OutliveStopSignals() {
  helper_pid = getpid();
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGUSR1}) {
    if (std::signal(signal, OnStopSignalInHelper) == SIG_IGN)
      std::signal(signal, SIG_IGN);  // As without isolation.
  }
}

// No exception may reach the frames that the child has inherited.
[[noreturn]] void RunHelper(const std::function<void()>& body) noexcept {
  body();
  _exit(0);
}

}  // namespace

void RequireSuccess(bool succeeded, const std::string& call) {
  if (!succeeded) throw std::system_error(errno, std::generic_category(), call);
}

pid_t ProcNumber() {
  pid_t number = 0;
  std::ifstream("/proc/self/stat") >> number;
  return number;
}

size_t ThreadCount() { return ThreadFolders(ProcNumber()).size(); }

bool IsAsleep(pid_t proc_number) {
  const auto threads = ThreadFolders(proc_number);
  for (const std::filesystem::path& thread : threads) {
    if (!IsSleeping(StatusOf(thread)) || HasBusySymbolizer(thread))
      return false;
  }
  return !threads.empty();
}

HelperProcess::HelperProcess(const std::function<void()>& body)
    : parent_(getpid()), pid_(fork()) {
  RequireSuccess(pid_ >= 0, "fork");
  if (pid_ != 0) return;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent_) _exit(0);
  OutliveStopSignals();
  RunHelper(body);
}

HelperProcess::~HelperProcess() {
  if (pid_ == 0 || getpid() != parent_) return;
  kill(pid_, SIGKILL);
  Wait();
}

int HelperProcess::Wait() {
  int status = 0;
  while (waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
  }
  pid_ = 0;
  return status;
}

}  // namespace harness

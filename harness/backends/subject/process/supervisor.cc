#include "harness/backends/subject/process/supervisor.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <system_error>

namespace harness::subject {
namespace {

constexpr int kLifeline = 3;

// Leaves exactly these four descriptors open, as 0 to 3. The others belong to
// the harness and to other adapters, which wait for the end of their pipes.
void KeepOnly(const SupervisorStreams& streams) {
  std::array kept = {streams.input, streams.output, streams.errors,
                     streams.lifeline};
  for (int& fd : kept) fd = fcntl(fd, F_DUPFD, kLifeline + 1);
  int target = 0;
  for (const int fd : kept) dup2(fd, target++);
#ifdef SYS_close_range
  if (syscall(SYS_close_range, kLifeline + 1, ~0U, 0) == 0) return;
#endif
  const auto end = sysconf(_SC_OPEN_MAX);
  for (int fd = kLifeline + 1; fd < end; ++fd) close(fd);
}

[[noreturn]] void RunAdapter(const char* command) {
  close(kLifeline);
  setpgid(0, 0);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  const rlimit no_core = {0, 0};  // Subjects crash often.
  setrlimit(RLIMIT_CORE, &no_core);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  execl("/bin/sh", "sh", "-c", command, nullptr);
  _exit(127);
}

// Reaps orphans. Returns true if the adapter has ended, and leaves it a zombie
// so that the id of its process group is not reused.
bool HasEnded(pid_t adapter) {
  while (true) {
    siginfo_t info = {};
    if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) != 0) return true;
    if (info.si_pid == 0 || info.si_pid == adapter) return info.si_pid != 0;
    waitpid(info.si_pid, nullptr, 0);
  }
}

void AwaitEnd(pid_t adapter) {
  sigset_t all_but_child;
  sigfillset(&all_but_child);
  sigdelset(&all_but_child, SIGCHLD);
  pollfd lifeline = {.fd = kLifeline, .events = POLLIN, .revents = 0};
  while (!HasEnded(adapter)) {
    if (ppoll(&lifeline, 1, nullptr, &all_but_child) > 0) return;
  }
}

// Killing a child makes its children ours, so this repeats until none is left.
void KillOrphans() {
  constexpr int kPassesMax = 1000;
  for (int pass = 0; pass < kPassesMax && waitpid(-1, nullptr, WNOHANG) >= 0;
       ++pass) {
    DIR* const processes = opendir("/proc");
    if (processes == nullptr) return;
    while (const dirent* entry = readdir(processes)) {
      const auto pid =
          static_cast<pid_t>(std::strtol(entry->d_name, nullptr, 10));
      // waitpid returns 0 only for a living child of this process.
      if (pid > 0 && waitpid(pid, nullptr, WNOHANG) == 0 &&
          kill(pid, SIGKILL) == 0) {
        waitpid(pid, nullptr, 0);
      }
    }
    closedir(processes);
  }
}

}  // namespace

void Supervise(const char* command, const char* scratch,
               const SupervisorStreams& streams) {
  setsid();  // Signals to the harness's process group do not come here.
  prctl(PR_SET_NAME, "supervisor");
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  std::signal(SIGCHLD, [](int) {});  // Only a handler interrupts ppoll.
  KeepOnly(streams);
  const pid_t adapter = fork();
  if (adapter == 0) RunAdapter(command);
  for (int fd = 0; fd < kLifeline; ++fd) close(fd);
  if (adapter > 0) {
    setpgid(adapter, adapter);
    AwaitEnd(adapter);
    kill(-adapter, SIGKILL);
    kill(adapter, SIGKILL);
    int status = 0;
    waitpid(adapter, &status, 0);
    send(kLifeline, &status, sizeof status, MSG_NOSIGNAL);
    KillOrphans();
  }
  std::error_code ignored;
  std::filesystem::remove_all(scratch, ignored);
  _exit(0);
}

}  // namespace harness::subject

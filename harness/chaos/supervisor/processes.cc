#include "harness/chaos/supervisor/processes.h"

#include <fcntl.h>
#include <linux/seccomp.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>

#include "harness/chaos/supervisor/sandbox.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

std::vector<char*> Pointers(std::vector<std::string>& words) {
  std::vector<char*> pointers(words.size() + 1);
  std::ranges::transform(words, pointers.begin(),
                         [](std::string& word) { return word.data(); });
  return pointers;
}

// Makes a new process independent of who started the supervisor.
bool ResetProcess(const std::string& folder) {
  for (int number = 1; number < NSIG; ++number) (void)signal(number, SIG_DFL);
  const sigset_t none{};
  sigprocmask(SIG_SETMASK, &none, nullptr);
  dup2(open("/dev/null", O_RDONLY), STDIN_FILENO);
  dup2(open(kStandardOutput, O_WRONLY), STDOUT_FILENO);
  dup2(open(kStandardError, O_WRONLY), STDERR_FILENO);
  syscall(SYS_close_range, 3, ~0U, 0);
  for (const auto& [resource, most] : {std::pair{RLIMIT_STACK, rlim_t{8} << 20},
                                       {RLIMIT_NOFILE, 4096},
                                       {RLIMIT_CORE, 0}}) {
    rlimit limit{};
    getrlimit(resource, &limit);
    limit.rlim_cur = limit.rlim_max = std::min(limit.rlim_max, most);
    setrlimit(resource, &limit);
  }
  return chdir(folder.c_str()) == 0 && setsid() > 0 &&
         personality(ADDR_NO_RANDOMIZE) != -1;
}

// Runs in the new process. It stops once, unless the system forbids a step.
[[noreturn]] void RunProgram(const std::string& folder, char** arguments,
                             char** environment, const sock_fprog& filter) {
  if (!ResetProcess(folder) || ptrace(PTRACE_TRACEME, 0, 0, 0) != 0 ||
      prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      prctl(PR_SET_TSC, PR_TSC_SIGSEGV) != 0 ||
      prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0) {
    _exit(errno);
  }
  asm volatile("int3");  // A call that sends a signal would be trapped.
  execve(arguments[0], arguments, environment);
  dprintf(STDERR_FILENO, "cannot start %s: %s\n", arguments[0],
          std::strerror(errno));
  _exit(127);
}

}  // namespace

void Processes::Start(int id, Machine machine,
                      std::vector<std::string> arguments,
                      std::vector<std::string> environment,
                      std::vector<sock_filter> filter) {
  mkdir(machine.folder.c_str(), 0755);
  const int pid = fork();
  if (pid < 0) Forbid(std::string("cannot fork: ") + std::strerror(errno));
  if (pid == 0) {
    RunProgram(machine.folder, Pointers(arguments).data(),
               Pointers(environment).data(),
               {static_cast<uint16_t>(filter.size()), filter.data()});
  }
  if (const int status = WaitForThread(pid); !WIFSTOPPED(status)) {
    Forbid(std::string("this system does not let the supervisor use ptrace "
                       "and seccomp (") +
           std::strerror(WEXITSTATUS(status)) +
           "). Set the sysctl kernel.yama.ptrace_scope below 3, give Docker "
           "--privileged, and do not run under a debugger");
  }
  ptrace(PTRACE_SETOPTIONS, pid, 0,
         PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK |
             PTRACE_O_TRACEVFORK | PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL |
             PTRACE_O_TRACESYSGOOD);
  machine.pid = pid;
  machines_.emplace(id, std::move(machine));
  AddThread(id, pid, pid);
}

Thread& Processes::AddThread(int id, int tid, int pid) {
  if (tid == pid) {
    processes_[pid] = {id, Fd(syscall(SYS_pidfd_open, pid, 0)), {}};
  }
  active_.insert(id);
  return machines_.at(id)
      .threads.try_emplace(tid, tid, pid, processes_[pid].pidfd.get(), id)
      .first->second;
}

Thread& Processes::Adopt(const Thread& parent, int tid) {
  WaitForThread(tid);
  const bool sibling = syscall(SYS_tgkill, parent.pid(), tid, 0) == 0;
  Thread& child =
      AddThread(parent.machine(), tid, sibling ? parent.pid() : tid);
  child.signalled = parent.signalled;
  ProcessOf(child).program = ProcessOf(parent).program;
  return child;
}

void Processes::Reap(Thread& thread, int status) {
  const int pid = thread.pid();
  const bool is_main = thread.tid() == pid;
  const bool alone = thread.exits_alone && !is_main;
  Machine& machine = MachineOf(thread);
  machine.threads.erase(thread.tid());
  if (!alone) {
    EndProcess(pid, is_main ? std::optional(status) : std::nullopt);
    return;
  }
  WakeChangedFutexes(machine);
  for (auto& [tid, other] : machine.threads) {
    other.ready |= other.pid() == pid && other.exits_alone;
  }
}

// When a thread ends, the kernel changes the futexes of pthread_join and of
// robust mutexes. Its wake-up does not reach our waiters.
void Processes::WakeChangedFutexes(Machine& machine) {
  for (auto& [tid, thread] : machine.threads) {
    if (!thread.call || !thread.call->futex) continue;
    FutexWait& wait = *thread.call->futex;
    if (thread.Read<uint32_t>(thread.Argument(0)) != wait.value) {
      wait.woken = thread.ready = true;
    }
  }
}

// Waits for all threads, so that the files close at a fixed point of the trial.
int Processes::RemoveProcess(int pid, std::optional<int> main_status) {
  std::erase_if(machines_.at(processes_.at(pid).machine).threads,
                [pid](const auto& entry) {
                  const auto& [tid, thread] = entry;
                  if (thread.pid() == pid && tid != pid) WaitForThread(tid);
                  return thread.pid() == pid;
                });
  machines_.at(processes_.at(pid).machine)
      .timers.remove_if([pid](const Timer& timer) { return timer.pid == pid; });
  processes_.erase(pid);
  return main_status ? *main_status : WaitForThread(pid);
}

void Processes::EndProcess(int pid, std::optional<int> main_status) {
  const int id = processes_.at(pid).machine;
  const int status = RemoveProcess(pid, main_status);
  if (pid != machines_.at(id).pid) {
    ReleaseParent(id, pid);
    WakeChangedFutexes(machines_.at(id));
    NoteSignal(id);
    return;
  }
  KillMachine(id);
  channel_.Interrupt("exit", id, std::to_string(status));
}

void Processes::KillProcess(int pid) {
  kill(pid, SIGKILL);
  EndProcess(pid, std::nullopt);
}

void Processes::KillMachine(int id) {
  if (!machines_.contains(id)) return;
  while (!machines_.at(id).threads.empty()) {
    const int pid = machines_.at(id).threads.begin()->second.pid();
    kill(pid, SIGKILL);
    RemoveProcess(pid, std::nullopt);
  }
  machines_.erase(id);
  WakeNeighbours(id);
  neighbours_.erase(id);
}

void Processes::Signal(int id, int signal) {
  if (!machines_.contains(id)) return;
  kill(machines_.at(id).pid, signal);
  NoteSignal(id);
}

// Linux offers the signal of a process to its main thread first. Under ptrace,
// any thread that runs takes it.
void Processes::NoteSignal(int id, int tid) {
  active_.insert(id);
  for (auto& [other, thread] : machines_.at(id).threads) {
    if (tid != 0 && other != tid) continue;
    thread.signalled = true;
    thread.awaits_child = false;
    thread.ready |= thread.vfork_child == 0;
    thread.preferred |= tid == 0 && other == thread.pid() && thread.ready;
  }
}

bool Processes::IsElsewhere(int id, int tid) const {
  return std::ranges::any_of(machines_, [&](const auto& entry) {
    return entry.first != id && entry.second.threads.contains(tid);
  });
}

void Processes::Introduce(int id, int pid) {
  if (!processes_.contains(pid) || processes_.at(pid).machine == id) return;
  neighbours_[id].insert(processes_.at(pid).machine);
  neighbours_[processes_.at(pid).machine].insert(id);
}

void Processes::WakeNeighbours(int id) {
  const auto found = neighbours_.find(id);
  if (found == neighbours_.end()) return;
  std::erase_if(found->second,
                [&](int other) { return !machines_.contains(other); });
  active_.insert(found->second.begin(), found->second.end());
}

void Processes::ReleaseParent(int id, int child) {
  for (auto& [tid, thread] : machines_.at(id).threads) {
    if (thread.vfork_child != child) continue;
    thread.vfork_child = 0;
    thread.ready = true;
  }
}

int Processes::ThreadCount(int pid) {
  return static_cast<int>(std::ranges::count_if(
      machines_.at(processes_.at(pid).machine).threads,
      [pid](const auto& entry) { return entry.second.pid() == pid; }));
}

std::string Processes::Entropy(const Thread& thread, size_t size) {
  Random& entropy = MachineOf(thread).entropy;
  std::string bytes(size, 0);
  for (char& byte : bytes) byte = static_cast<char>(entropy.Next());
  return bytes;
}

}  // namespace harness::supervisor

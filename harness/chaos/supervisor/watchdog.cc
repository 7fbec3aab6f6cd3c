#include "harness/chaos/supervisor/watchdog.h"

#include <sys/time.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <optional>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/calls_untrapped.h"
#include "harness/chaos/supervisor/sandbox.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

constexpr int kTickMicroseconds = 250'000;
constexpr int kBlockedTicksMax = 4;
// This is CPU time, so that load on the machine cannot cause an alarm.
constexpr int kSpinSecondsMax = 5;

// Since the last progress.
std::optional<long> first_cpu_ticks;
int blocked_ticks = 0;

// `stat` starts at the state, which is field 3. Fields 14 and 15 are the times.
long CpuTicks(const std::string& stat) {
  size_t at = 0;
  for (int field = 3; field < 14; ++field) at = stat.find(' ', at) + 1;
  return std::stol(stat.substr(at)) +
         std::stol(stat.substr(stat.find(' ', at)));
}

std::string ReadOfThread(const ThreadId& thread, const std::string& file) {
  return ReadInProc(std::to_string(thread.pid) + "/task/" +
                    std::to_string(thread.tid) + "/" + file);
}

}  // namespace

void StartWatchdog() {
  struct sigaction action{};
  action.sa_handler = [](int) {};
  sigaction(SIGALRM, &action, nullptr);
  const itimerval timer{{0, kTickMicroseconds}, {0, kTickMicroseconds}};
  setitimer(ITIMER_REAL, &timer, nullptr);
}

void NoteProgress() {
  first_cpu_ticks.reset();
  blocked_ticks = 0;
}

void CheckProgress(const ThreadId& thread) {
  std::string stat = ReadOfThread(thread, "stat");
  if (stat.empty()) return;
  stat.erase(0, stat.rfind(')') + 2);
  blocked_ticks = stat[0] == 'S' ? blocked_ticks + 1 : 0;
  if (blocked_ticks >= kBlockedTicksMax) {
    const std::string call = ReadOfThread(thread, "syscall");
    Abort(NameOf(thread) + " blocks in " +
          CallName(std::strtol(call.c_str(), nullptr, 10)) +
          ", which is not supported");
  }
  if (!first_cpu_ticks) first_cpu_ticks = CpuTicks(stat);
  if (CpuTicks(stat) - *first_cpu_ticks >=
      kSpinSecondsMax * sysconf(_SC_CLK_TCK)) {
    Abort(NameOf(thread) + " has run for " + std::to_string(kSpinSecondsMax) +
          " CPU seconds without waiting; a thread that spins is not "
          "supported, because no other thread can run meanwhile");
  }
}

std::string NameOf(const ThreadId& thread) {
  const std::string name = ReadOfThread(thread, "comm");
  return "thread " + std::to_string(thread.tid) + " (" +
         name.substr(0, name.find('\n')) + ") of " +
         (thread.machine < kFirstClient
              ? "node " + std::to_string(thread.machine)
              : "a client");
}

}  // namespace harness::supervisor

// Signals, child processes, and queries whose real results differ between runs.
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <sys/times.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <map>

#include "harness/chaos/supervisor/calls.h"

namespace harness::supervisor {
namespace {

Next SendSignal(World& world, Thread& thread, PendingCall& /*call*/) {
  const int signal = thread.Int(thread.number() == SYS_tgkill ? 2 : 1);
  const int target = thread.Int(0);
  const auto found = world.processes.all().find(target);
  const bool known = found != world.processes.all().end();
  if (target == -1 || (known && found->second.machine != thread.machine())) {
    return Return(thread, -ESRCH);
  }
  if (signal != SIGKILL || target == thread.pid()) {
    world.processes.NoteSignal(thread.machine());
    return Next::kResume;
  }
  // The kernel would end the process at a moment that differs between runs.
  if (target <= 0 || target == world.processes.MachineOf(thread).pid) {
    thread.Unsupported("kill with SIGKILL for its own process group or parent");
  }
  if (known) world.processes.KillProcess(target);
  return Return(thread, known ? 0 : -ESRCH);
}

Next WaitForChild(World& /*world*/, Thread& thread, PendingCall& /*call*/) {
  const bool by_id = thread.number() == SYS_waitid;
  const int options = by_id ? 3 : 2;
  std::array<uint64_t, 6> arguments{};
  for (int i = 0; i <= options; ++i) arguments[i] = thread.Argument(i);
  arguments[options] |= WNOHANG;
  const long result = thread.Execute(thread.number(), arguments);
  thread.Write(thread.Argument(options + 1), rusage{});
  const bool found =
      result != 0 ||
      (by_id && thread.Read<siginfo_t>(thread.Argument(2)).si_pid != 0);
  if (found || (thread.Int(options) & WNOHANG) != 0) return Next::kResume;
  // The end of a child makes the thread ready.
  thread.Repeat();
  thread.call.reset();
  return Next::kBlock;
}

// The kernel reports the end of a main thread only after all others.
Next ExitThread(World& world, Thread& thread, PendingCall& /*call*/) {
  thread.exits_alone = true;
  return thread.tid() == thread.pid() &&
                 world.processes.ThreadCount(thread.pid()) > 1
             ? Next::kBlock
             : Next::kResume;
}

Next StartProgram(World& world, Thread& thread, PendingCall& /*call*/) {
  if (world.processes.ThreadCount(thread.pid()) > 1) {
    thread.Unsupported("execve in a process with several threads");
  }
  return Next::kResume;
}

Next GetRandom(World& world, Thread& thread, PendingCall& /*call*/) {
  const size_t size = std::min<size_t>(thread.Argument(1), 1 << 25);
  world.processes.FillWithEntropy(thread, thread.Argument(0), size);
  return Return(thread, static_cast<long>(size));
}

Next Query(World& world, Thread& thread, PendingCall& /*call*/) {
  const timespec now = ToTimespec(world.clock.now());
  const uint64_t first = thread.Argument(0);
  long result = 0;
  switch (thread.number()) {
    case SYS_clock_gettime:
      thread.Write(thread.Argument(1), now);
      break;
    case SYS_gettimeofday:
      thread.Write(first, timeval{now.tv_sec, now.tv_nsec / 1000});
      break;
    case SYS_time:
      result = now.tv_sec;
      thread.Write(first, result);
      break;
    case SYS_times:
      thread.Write(first, tms{});
      result = static_cast<long>(world.clock.now() / (10 * kMillisecond));
      break;
    case SYS_getrusage:
      thread.Write(thread.Argument(1), rusage{});
      break;
    case SYS_getcpu:
      thread.Write(first, 0);
      thread.Write(thread.Argument(1), 0);
      break;
    case SYS_sched_getaffinity:  // There is 1 processor.
      thread.Write(thread.Argument(2), uint64_t{1});
      result = sizeof(uint64_t);
      break;
    case SYS_sysinfo: {
      struct sysinfo info {};
      info.totalram = info.freeram = uint64_t{8} << 30;
      info.mem_unit = 1;
      thread.Write(first, info);
      break;
    }
    default:  // sched_setaffinity has no effect.
      break;
  }
  return Return(thread, result);
}

// These timers would send signals in real time. Stopping one is harmless.
Next SetSignalTimer(World& /*world*/, Thread& thread, PendingCall& /*call*/) {
  if (thread.number() == SYS_alarm) {
    if (thread.Int(0) != 0) thread.Unsupported("the system call alarm");
  } else if (thread.number() == SYS_setitimer) {
    const timeval time = thread.Read<itimerval>(thread.Argument(1)).it_value;
    if (timerisset(&time)) thread.Unsupported("the system call setitimer");
  } else if (ToNanos(thread.Read<itimerspec>(thread.Argument(2)).it_value)) {
    thread.Unsupported("the system call timer_settime");
  }
  return Next::kResume;
}

// Most programs fall back to older calls.
const std::map<long, std::string>& DeclinedCalls() {
  static const std::map<long, std::string> names = {
      {SYS_io_uring_setup, "io_uring_setup"},
      {SYS_epoll_pwait2, "epoll_pwait2"},
      {SYS_pidfd_open, "pidfd_open"},
      {SYS_perf_event_open, "perf_event_open"}};
  return names;
}

Next DeclineCall(World& world, Thread& thread, PendingCall& /*call*/) {
  return Decline(world, thread, DeclinedCalls().at(thread.number()), ENOSYS);
}

// Every glibc program tries rseq, which would reveal the processor.
Next DeclineRseq(World& /*world*/, Thread& thread, PendingCall& /*call*/) {
  return Return(thread, -ENOSYS);
}

}  // namespace

CallTable ProcessCalls() {
  CallTable table = {
      {SYS_kill, SendSignal},          {SYS_tgkill, SendSignal},
      {SYS_wait4, WaitForChild},       {SYS_waitid, WaitForChild},
      {SYS_exit, ExitThread},          {SYS_execve, StartProgram},
      {SYS_getrandom, GetRandom},      {SYS_alarm, SetSignalTimer},
      {SYS_setitimer, SetSignalTimer}, {SYS_timer_settime, SetSignalTimer},
      {SYS_rseq, DeclineRseq}};
  for (const long number :
       {SYS_clock_gettime, SYS_gettimeofday, SYS_time, SYS_times, SYS_getrusage,
        SYS_getcpu, SYS_sched_getaffinity, SYS_sched_setaffinity,
        SYS_sysinfo}) {
    table.push_back({number, Query});
  }
  for (const auto& [number, name] : DeclinedCalls()) {
    table.push_back({number, DeclineCall});
  }
  return table;
}

}  // namespace harness::supervisor

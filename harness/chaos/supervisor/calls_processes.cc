// Child processes, and queries whose real results differ between runs.
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <map>

#include "harness/chaos/supervisor/calls.h"

namespace harness::supervisor {
namespace {

Next WaitForChild(World& world, Thread& thread, PendingCall& call) {
  const bool by_id = thread.number() == SYS_waitid;
  const int options = by_id ? 3 : 2;
  const bool interrupted = IsInterrupted(thread);
  // The end of a child makes the thread ready.
  if (thread.awaits_child && !interrupted) return Next::kBlock;
  NotePoll(world, thread, call);
  std::array<uint64_t, 6> arguments{};
  for (int i = 0; i <= options; ++i) arguments[i] = thread.Argument(i);
  if (!interrupted) arguments[options] |= WNOHANG;
  const long result = thread.Execute(thread.number(), arguments);
  thread.Write(thread.Argument(options + 1), rusage{});
  const bool found =
      result != 0 ||
      (by_id && thread.Read<siginfo_t>(thread.Argument(2)).si_pid != 0);
  // It blocks at the start of its call, where a signal can still interrupt it.
  thread.awaits_child = !found && (thread.Int(options) & WNOHANG) == 0;
  if (thread.awaits_child) thread.Repeat();
  return Next::kResume;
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
  thread.WriteBytes(thread.Argument(0), world.processes.Entropy(thread, size));
  return Return(thread, static_cast<long>(size));
}

Next Query(World& world, Thread& thread, PendingCall& /*call*/) {
  const Nanos uptime =
      world.clock.Read(thread.machine(), ClockKind::kMonotonic);
  const uint64_t first = thread.Argument(0);
  long result = 0;
  switch (thread.number()) {
    case SYS_times:
      thread.Write(first, tms{});
      result = static_cast<long>(uptime / (10 * kMillisecond));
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
      struct sysinfo info{};
      info.totalram = info.freeram = uint64_t{8} << 30;
      info.mem_unit = 1;
      info.uptime = static_cast<long>(uptime / kSecond);
      thread.Write(first, info);
      break;
    }
    default:  // sched_setaffinity has no effect.
      break;
  }
  return Return(thread, result);
}

// Most programs fall back to older calls.
const std::map<long, std::string>& DeclinedCalls() {
  static const std::map<long, std::string> names = {
      {SYS_io_uring_setup, "io_uring_setup"},
      {SYS_epoll_pwait2, "epoll_pwait2"},
      {SYS_pidfd_open, "pidfd_open"},
      {SYS_pidfd_send_signal, "pidfd_send_signal"},
      {449, "futex_waitv"},  // Older headers lack these numbers.
      {454, "futex_wake"},
      {455, "futex_wait"},
      {456, "futex_requeue"},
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
  CallTable table = {{SYS_wait4, WaitForChild},    {SYS_waitid, WaitForChild},
                     {SYS_exit, ExitThread},       {SYS_execve, StartProgram},
                     {SYS_execveat, StartProgram}, {SYS_getrandom, GetRandom},
                     {SYS_rseq, DeclineRseq}};
  for (const long number :
       {SYS_times, SYS_getrusage, SYS_getcpu, SYS_sched_getaffinity,
        SYS_sched_setaffinity, SYS_sysinfo}) {
    table.push_back({number, Query});
  }
  for (const auto& [number, name] : DeclinedCalls()) {
    table.push_back({number, DeclineCall});
  }
  return table;
}

}  // namespace harness::supervisor

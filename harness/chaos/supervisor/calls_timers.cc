// The calls that read clocks, and those that create and set timers.
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <csignal>
#include <tuple>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/local_socket.h"

namespace harness::supervisor {
namespace {

timeval ToTimeval(Nanos time) {
  const timespec exact = ToTimespec(time);
  return {exact.tv_sec, exact.tv_nsec / 1000};
}

Next ReadClock(World& world, Thread& thread, PendingCall& /*call*/) {
  const ClockKind kind = thread.number() == SYS_clock_gettime
                             ? KindOfClock(thread.Int(0))
                             : ClockKind::kReal;
  if (kind == ClockKind::kInvalid) return Return(thread, -EINVAL);
  const Nanos time = kind == ClockKind::kCpu
                         ? world.processes.ProcessOf(thread).cpu_time
                         : world.clock.Read(thread.machine(), kind);
  if (thread.number() == SYS_time) {
    thread.Write(thread.Argument(0), time / kSecond);
    return Return(thread, static_cast<long>(time / kSecond));
  }
  if (thread.number() == SYS_gettimeofday) {
    thread.Write(thread.Argument(0), ToTimeval(time));
  } else {
    thread.Write(thread.Argument(1), ToTimespec(time));
  }
  return Return(thread, 0);
}

// Only an armed timer has more than 0 left.
Nanos TimeLeft(World& world, Timer timer) {
  timer.Expire(world.clock.now());
  return timer.due == kNever
             ? 0
             : std::max(timer.due - world.clock.now(), kMicrosecond);
}

void Arm(World& world, const Thread& thread, Timer& timer, Nanos value,
         Nanos period, bool absolute) {
  timer.period = value == 0 ? 0 : period;
  timer.missed = 0;
  timer.queued = false;
  timer.follows_real_clock = absolute && timer.clock == ClockKind::kReal;
  if (value != 0 && timer.clock == ClockKind::kCpu) {
    NoteUnmodelled(world, thread, "a timer of CPU time");
    value = 0;
  }
  timer.due = value == 0 ? kNever
              : absolute
                  ? world.clock.TimeOf(thread.machine(), timer.clock, value)
                  : world.clock.now() + value;
}

Timer* FindTimer(World& world, const Thread& thread, int id) {
  for (Timer& timer : world.processes.MachineOf(thread).timers) {
    if (timer.pid == thread.pid() && timer.id == id) return &timer;
  }
  return nullptr;
}

Timer& AlarmOf(World& world, const Thread& thread) {
  if (Timer* const found = FindTimer(world, thread, kAlarmTimer)) return *found;
  Timer& timer = world.processes.MachineOf(thread).timers.emplace_back();
  timer.pid = thread.pid();
  timer.signal = SIGALRM;
  return timer;
}

Next SetAlarm(World& world, Thread& thread, PendingCall& /*call*/) {
  Timer& timer = AlarmOf(world, thread);
  const Nanos left = TimeLeft(world, timer);
  Arm(world, thread, timer, static_cast<uint32_t>(thread.Int(0)) * kSecond, 0,
      false);
  const auto rounded = static_cast<long>((left + kSecond / 2) / kSecond);
  return Return(thread, left == 0 ? 0 : std::max(rounded, 1L));
}

Next GetOrSetInterval(World& world, Thread& thread, PendingCall& /*call*/) {
  if (thread.Argument(0) > ITIMER_PROF) return Return(thread, -EINVAL);
  Timer of_cpu_time;
  of_cpu_time.clock = ClockKind::kCpu;
  Timer& timer =
      thread.Int(0) == ITIMER_REAL ? AlarmOf(world, thread) : of_cpu_time;
  const bool sets = thread.number() == SYS_setitimer;
  const auto [period, value] = thread.Read<itimerval>(thread.Argument(1));
  thread.Write(
      thread.Argument(sets ? 2 : 1),
      itimerval{ToTimeval(timer.period), ToTimeval(TimeLeft(world, timer))});
  if (sets) Arm(world, thread, timer, ToNanos(value), ToNanos(period), false);
  return Return(thread, 0);
}

Next CreateSignalTimer(World& world, Thread& thread, PendingCall& /*call*/) {
  Timer timer;
  timer.clock = KindOfClock(thread.Int(0));
  if (timer.clock == ClockKind::kInvalid) return Return(thread, -EINVAL);
  timer.pid = thread.pid();
  timer.value = timer.id = world.processes.ProcessOf(thread).timers_created++;
  timer.signal = SIGALRM;
  if (thread.Argument(1) != 0) {
    const auto event = thread.Read<sigevent>(thread.Argument(1));
    timer.value = std::bit_cast<uint64_t>(event.sigev_value);
    timer.signal = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
    if (event.sigev_notify == SIGEV_THREAD_ID) timer.tid = event._sigev_un._tid;
  }
  if (timer.signal < 0 || timer.signal >= NSIG) return Return(thread, -EINVAL);
  thread.Write(thread.Argument(2), timer.id);
  world.processes.MachineOf(thread).timers.push_back(timer);
  return Return(thread, 0);
}

// timerfd_settime and timer_settime have the same arguments.
Next GetOrSet(World& world, Thread& thread, Timer& timer, bool sets) {
  const auto [period, value] = thread.Read<itimerspec>(thread.Argument(2));
  if (sets && (!IsValid(period) || !IsValid(value))) {
    return Return(thread, -EINVAL);
  }
  thread.Write(
      thread.Argument(sets ? 3 : 1),
      itimerspec{ToTimespec(timer.period), ToTimespec(TimeLeft(world, timer))});
  if (sets) {
    Arm(world, thread, timer, ToNanos(value), ToNanos(period),
        (thread.Int(1) & TIMER_ABSTIME) != 0);
  }
  return Return(thread, 0);
}

Next UseSignalTimer(World& world, Thread& thread, PendingCall& /*call*/) {
  Timer* const timer =
      thread.Int(0) < 0 ? nullptr : FindTimer(world, thread, thread.Int(0));
  if (timer == nullptr) return Return(thread, -EINVAL);
  if (thread.number() == SYS_timer_getoverrun) {
    return Return(thread, static_cast<long>(timer->missed));
  }
  if (thread.number() != SYS_timer_delete) {
    return GetOrSet(world, thread, *timer,
                    thread.number() == SYS_timer_settime);
  }
  world.processes.MachineOf(thread).timers.remove_if(
      [timer](const Timer& other) { return &other == timer; });
  return Return(thread, 0);
}

Next CreateTimerFile(World& world, Thread& thread, PendingCall& /*call*/) {
  Timer timer;
  timer.clock = KindOfClock(thread.Int(0));
  if (timer.clock != ClockKind::kReal && timer.clock != ClockKind::kMonotonic) {
    return Return(thread, -EINVAL);
  }
  auto& timers = world.processes.MachineOf(thread).timers;
  if (timers.size() % 16 == 15) {
    timers.remove_if([](const Timer& other) {
      return other.inode != 0 && !IsNameInUse(SOCK_DGRAM, other.doorbell);
    });
  }
  std::tie(timer.inode, timer.doorbell) =
      CreateDoorbell(world, thread, thread.Int(1));
  if (timer.inode != 0) timers.push_back(timer);
  return Next::kResume;
}

Next UseTimerFile(World& world, Thread& thread, PendingCall& /*call*/) {
  const Fd file = thread.Borrow(thread.Int(0));
  Timer* const timer = FindTimerFile(world, thread, SocketInode(file));
  if (timer == nullptr) return Next::kResume;  // The kernel has the error.
  const bool sets = thread.number() == SYS_timerfd_settime;
  if (sets) {
    Silence(file);
    timer->cancels_on_jump = (thread.Int(1) & TFD_TIMER_CANCEL_ON_SET) != 0;
    timer->cancelled = false;
  }
  return GetOrSet(world, thread, *timer, sets);
}

// A timer has at most one signal pending. Several can share a signal number.
void SignalExpiry(World& world, int id, Timer& timer, uint64_t count) {
  Machine& machine = world.processes.machines().at(id);
  const auto target = machine.threads.find(timer.tid ? timer.tid : timer.pid);
  if (target == machine.threads.end()) return;
  if ((PendingSignals(target->second) & SignalBit(timer.signal)) == 0) {
    for (Timer& other : machine.timers) {
      other.queued &= std::tie(other.pid, other.tid, other.signal) !=
                      std::tie(timer.pid, timer.tid, timer.signal);
    }
  }
  if (std::exchange(timer.queued, true)) {
    timer.missed += count;
    return;
  }
  timer.missed = count - 1;
  siginfo_t info{};
  info.si_signo = timer.signal;
  info.si_code = SI_TIMER;
  info.si_timerid = timer.id;
  info.si_overrun = static_cast<int>(timer.missed);
  info.si_value = std::bit_cast<sigval>(timer.value);
  if (timer.tid != 0) {
    syscall(SYS_rt_tgsigqueueinfo, timer.pid, timer.tid, timer.signal, &info);
  } else {
    syscall(SYS_rt_sigqueueinfo, timer.pid, timer.signal, &info);
  }
  world.processes.NoteSignal(id, timer.tid);
}

}  // namespace

Timer* FindTimerFile(World& world, const Thread& thread, ino_t inode) {
  auto& timers = world.processes.MachineOf(thread).timers;
  const auto found = std::ranges::find(timers, inode, &Timer::inode);
  return inode == 0 || found == timers.end() ? nullptr : &*found;
}

Next ReadTimerFile(World& world, Thread& thread, PendingCall& call,
                   const Fd& file, Timer& timer) {
  if (BufferSize(thread) < sizeof timer.missed) return Return(thread, -EINVAL);
  timer.missed += timer.Expire(world.clock.now());
  if (timer.missed == 0 && !timer.cancelled) {
    if (const auto next = AwaitFile(world, thread, call, file, POLLIN)) {
      return *next;
    }
    return Return(thread, -EAGAIN);
  }
  Silence(file);
  const uint64_t count = std::exchange(timer.missed, 0);
  if (std::exchange(timer.cancelled, false)) return Return(thread, -ECANCELED);
  Scatter(thread, 0, {reinterpret_cast<const char*>(&count), sizeof count});
  return Return(thread, sizeof count);
}

Nanos FireTimers(World& world, int id) {
  Nanos next = kNever;
  for (Timer& timer : world.processes.machines().at(id).timers) {
    // A timerfd is readable already, and a read counts its further periods.
    if (timer.inode != 0 && timer.missed != 0) continue;
    const uint64_t count = timer.Expire(world.clock.now());
    next = std::min(next, timer.due);
    if (count == 0) continue;
    world.processes.active().insert(id);
    if (timer.inode != 0) {
      timer.missed = count;
      Ring(timer.doorbell);
    } else if (timer.signal != 0) {
      SignalExpiry(world, id, timer, count);
    }
  }
  return next;
}

void SetClockError(World& world, int id, int64_t error) {
  const int64_t jump = world.clock.SetError(id, error);
  const auto found = world.processes.machines().find(id);
  if (jump == 0 || found == world.processes.machines().end()) return;
  for (Timer& timer : found->second.timers) {
    if (!timer.follows_real_clock) continue;
    if (timer.due != kNever) timer.due -= jump;
    if (timer.cancels_on_jump) timer.cancelled = Ring(timer.doorbell);
  }
  for (auto& [tid, thread] : found->second.threads) {
    if (!thread.call || !thread.call->follows_real_clock) continue;
    thread.call->deadline = thread.call->deadline.value_or(0) - jump;
    thread.ready = true;
  }
  world.processes.active().insert(id);
}

CallTable TimerCalls() {
  return {{SYS_clock_gettime, ReadClock},
          {SYS_gettimeofday, ReadClock},
          {SYS_time, ReadClock},
          {SYS_alarm, SetAlarm},
          {SYS_getitimer, GetOrSetInterval},
          {SYS_setitimer, GetOrSetInterval},
          {SYS_timer_create, CreateSignalTimer},
          {SYS_timer_gettime, UseSignalTimer},
          {SYS_timer_settime, UseSignalTimer},
          {SYS_timer_getoverrun, UseSignalTimer},
          {SYS_timer_delete, UseSignalTimer},
          {SYS_timerfd_create, CreateTimerFile},
          {SYS_timerfd_gettime, UseTimerFile},
          {SYS_timerfd_settime, UseTimerFile}};
}

}  // namespace harness::supervisor

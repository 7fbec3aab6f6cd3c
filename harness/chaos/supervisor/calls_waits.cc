// Futexes, sleeps, timers, and waits for several descriptors.
#include <linux/futex.h>
#include <sys/eventfd.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>

#include "harness/chaos/supervisor/calls.h"

namespace harness::supervisor {
namespace {

// `address` points to a timespec, or is null. A call's first deadline stays.
Nanos Deadline(World& world, Thread& thread, PendingCall& call,
               uint64_t address, bool absolute = false) {
  if (!call.deadline) {
    call.deadline = address == 0 ? kNever
                                 : ToNanos(thread.Read<timespec>(address)) +
                                       (absolute ? 0 : world.clock.now());
  }
  return *call.deadline;
}

Nanos DeadlineInMilliseconds(World& world, PendingCall& call, int timeout) {
  if (!call.deadline) {
    call.deadline =
        timeout < 0 ? kNever : world.clock.now() + timeout * kMillisecond;
  }
  return *call.deadline;
}

timespec Remaining(World& world, Nanos deadline) {
  return ToTimespec(deadline - std::min(deadline, world.clock.now()));
}

// A shared futex is found if both processes have it at the same address.
int WakeFutex(World& world, Thread& waker, int most) {
  const bool shared = (waker.Int(1) & FUTEX_PRIVATE_FLAG) == 0;
  std::map<uint64_t, std::pair<Thread*, PendingCall*>> waiters;
  for (auto& [tid, thread] : world.processes.MachineOf(waker).threads) {
    if (thread.call && thread.call->futex == waker.Argument(0) &&
        !thread.call->woken && (shared || thread.pid() == waker.pid())) {
      waiters[thread.call->futex_order] = {&thread, &*thread.call};
    }
  }
  int woken = 0;
  for (const auto& [order, waiter] : waiters) {
    waiter.first->ready = waiter.second->woken = true;
    woken += waiter.first->pid() == waker.pid();
    if (woken >= most) break;
  }
  return woken;
}

Next Futex(World& world, Thread& thread, PendingCall& call) {
  const int operation = thread.Int(1) & FUTEX_CMD_MASK;
  if (operation == FUTEX_WAKE || operation == FUTEX_WAKE_BITSET) {
    return Return(thread, WakeFutex(world, thread, thread.Int(2)));
  }
  if (operation == FUTEX_REQUEUE || operation == FUTEX_CMP_REQUEUE) {
    return Return(thread, WakeFutex(world, thread, INT_MAX));
  }
  if (operation != FUTEX_WAIT && operation != FUTEX_WAIT_BITSET) {
    return Decline(world, thread,
                   "futex operation " + std::to_string(operation), ENOSYS);
  }
  if (call.futex == 0) {
    call.futex_value = thread.Argument(2);
    if (thread.Read<uint32_t>(thread.Argument(0)) != call.futex_value) {
      return Return(thread, -EAGAIN);
    }
    call.futex = thread.Argument(0);
    call.futex_order = ++world.futex_waits;
  }
  const Nanos deadline = Deadline(world, thread, call, thread.Argument(3),
                                  operation == FUTEX_WAIT_BITSET);
  if (call.woken) return Return(thread, 0);
  if (world.clock.now() >= deadline) return Return(thread, -ETIMEDOUT);
  if (IsInterrupted(thread)) return Return(thread, -EINTR);
  return BlockUntil(thread, deadline);
}

Next Sleep(World& world, Thread& thread, PendingCall& call) {
  const int first = thread.number() == SYS_nanosleep ? 0 : 2;
  const bool absolute = first != 0 && (thread.Int(1) & TIMER_ABSTIME) != 0;
  const Nanos deadline =
      Deadline(world, thread, call, thread.Argument(first), absolute);
  if (world.clock.now() >= deadline) return Return(thread, 0);
  if (!IsInterrupted(thread)) return BlockUntil(thread, deadline);
  if (!absolute) {
    thread.Write(thread.Argument(first + 1), Remaining(world, deadline));
  }
  return Return(thread, -EINTR);
}

Next Yield(World& world, Thread& thread, PendingCall& call) {
  if (call.attempted) return Return(thread, 0);
  return BlockUntil(thread, world.clock.now() + 20 * kMicrosecond);
}

// The kernel runs these calls once a signal is there to end them.
Next Suspend(World& /*world*/, Thread& thread, PendingCall& /*call*/) {
  std::optional<uint64_t> mask;
  if (thread.number() == SYS_rt_sigsuspend) {
    mask = thread.Read<uint64_t>(thread.Argument(0));
  }
  return IsInterrupted(thread, mask) ? Next::kResume : Next::kBlock;
}

Next WaitForSignal(World& world, Thread& thread, PendingCall& call) {
  const auto wanted = thread.Read<uint64_t>(thread.Argument(0));
  const Nanos deadline = Deadline(world, thread, call, thread.Argument(2));
  if ((PendingSignals(thread) & wanted) != 0) return Next::kResume;
  if (IsInterrupted(thread)) return Return(thread, -EINTR);
  if (world.clock.now() >= deadline) return Return(thread, -EAGAIN);
  return BlockUntil(thread, deadline);
}

// For a wait with nothing ready before its deadline. `mask` points to the
// signal mask of the wait, or is null; only the kernel can apply one.
Next BlockOrInterrupt(Thread& thread, Nanos deadline, uint64_t mask) {
  if (mask != 0 && IsInterrupted(thread, thread.Read<uint64_t>(mask))) {
    return Next::kResume;
  }
  if (mask == 0 && IsInterrupted(thread)) return Return(thread, -EINTR);
  return BlockUntil(thread, deadline);
}

Next EpollWait(World& world, Thread& thread, PendingCall& call) {
  if (thread.Int(3) == 0) return Next::kResume;
  if (!call.attempted) AddPolled(call, thread.Borrow(thread.Int(0)), POLLIN);
  const Nanos deadline = DeadlineInMilliseconds(world, call, thread.Int(3));
  if (!call.files[0].valid() || AnyReady(call)) return Next::kResume;
  if (world.clock.now() >= deadline) return Return(thread, 0);
  const bool masked = thread.number() == SYS_epoll_pwait;
  return BlockOrInterrupt(thread, deadline, masked ? thread.Argument(4) : 0);
}

// The kernel would write the real time that remains, so it runs neither this
// call nor select.
Next Poll(World& world, Thread& thread, PendingCall& call) {
  const bool plain = thread.number() == SYS_poll;
  const Nanos deadline =
      plain ? DeadlineInMilliseconds(world, call, thread.Int(2))
            : Deadline(world, thread, call, thread.Argument(2));
  std::vector<pollfd> entries(std::clamp(thread.Int(1), 0, 1 << 16));
  const auto address = [&](size_t i) { return thread.Argument(0) + 8 * i; };
  for (size_t i = 0; i < entries.size(); ++i) {
    entries[i] = thread.Read<pollfd>(address(i));
    if (call.attempted) continue;
    AddPolled(call, thread.Borrow(entries[i].fd), entries[i].events);
  }
  AnyReady(call);
  int ready = 0;
  for (size_t i = 0; i < entries.size(); ++i) {
    const bool closed = entries[i].fd >= 0 && !call.files[i].valid();
    entries[i].revents = closed ? int16_t{POLLNVAL} : call.polled[i].revents;
    ready += entries[i].revents != 0;
    thread.Write(address(i), entries[i]);
  }
  if (ready != 0 || world.clock.now() >= deadline) return Return(thread, ready);
  return BlockOrInterrupt(thread, deadline, plain ? 0 : thread.Argument(3));
}

Next Select(World& world, Thread& thread, PendingCall& call) {
  static constexpr std::array<int16_t, 3> kEvents = {
      POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  const int count = std::clamp(thread.Int(0), 0, 1 << 16);
  const bool plain = thread.number() == SYS_select;
  const uint64_t timeout = thread.Argument(4);
  if (plain && timeout != 0 && !call.deadline) {
    const auto time = thread.Read<timeval>(timeout);
    call.deadline =
        world.clock.now() + ToNanos({time.tv_sec, time.tv_usec * 1000});
  }
  const Nanos deadline = Deadline(world, thread, call, timeout);
  std::array<std::string, 3> sets;
  std::vector<std::pair<int, int>> entries;  // A set and a descriptor.
  for (int set = 0; set < 3; ++set) {
    sets[set] = thread.ReadBytes(thread.Argument(1 + set), (count + 7) / 8);
    for (int fd = 0; fd < count; ++fd) {
      if ((sets[set][fd / 8] >> fd % 8 & 1) == 0) continue;
      entries.emplace_back(set, fd);
      if (!call.attempted) AddPolled(call, thread.Borrow(fd), kEvents[set]);
      if (!call.files.back().valid()) return Return(thread, -EBADF);
    }
    std::ranges::fill(sets[set], 0);
  }
  AnyReady(call);
  int ready = 0;
  for (size_t i = 0; i < entries.size(); ++i) {
    const auto [set, fd] = entries[i];
    if ((call.polled.at(i).revents & kEvents[set]) == 0) continue;
    sets[set][fd / 8] = static_cast<char>(sets[set][fd / 8] | 1 << fd % 8);
    ++ready;
  }
  if (ready == 0 && world.clock.now() < deadline) {
    return BlockOrInterrupt(
        thread, deadline,
        plain ? 0 : thread.Read<uint64_t>(thread.Argument(5)));
  }
  for (int set = 0; set < 3; ++set) {
    thread.WriteBytes(thread.Argument(1 + set), sets[set]);
  }
  timespec remaining = Remaining(world, deadline);
  if (plain) remaining.tv_nsec /= 1000;
  thread.Write(timeout, remaining);
  return Return(thread, ready);
}

Next CreateTimer(World& world, Thread& thread, PendingCall& /*call*/) {
  const auto fd =
      static_cast<int>(thread.Execute(SYS_eventfd2, {0, thread.Argument(1)}));
  if (fd >= 0) {
    world.processes.ProcessOf(thread).timers[fd] = {.file = thread.Borrow(fd)};
  }
  return Next::kResume;
}

Next GetOrSetTimer(World& world, Thread& thread, PendingCall& /*call*/) {
  auto& timers = world.processes.ProcessOf(thread).timers;
  if (!timers.contains(thread.Int(0))) {
    thread.Unsupported("a copy of a timerfd");
  }
  Timer& timer = timers[thread.Int(0)];
  const bool sets = thread.number() == SYS_timerfd_settime;
  const auto setting = thread.Read<itimerspec>(thread.Argument(2));
  thread.Write(
      thread.Argument(sets ? 3 : 1),
      itimerspec{ToTimespec(timer.period),
                 Remaining(world, timer.due == kNever ? 0 : timer.due)});
  if (!sets) return Return(thread, 0);
  pollfd expired{timer.file.get(), POLLIN, 0};
  eventfd_t count = 0;
  if (poll(&expired, 1, 0) > 0) eventfd_read(timer.file.get(), &count);
  const Nanos value = ToNanos(setting.it_value);
  const bool absolute = (thread.Int(1) & TFD_TIMER_ABSTIME) != 0;
  timer.due = value == 0 ? kNever : value + (absolute ? 0 : world.clock.now());
  timer.period = ToNanos(setting.it_interval);
  return Return(thread, 0);
}

}  // namespace

CallTable WaitCalls() {
  return {{SYS_futex, Futex},
          {SYS_nanosleep, Sleep},
          {SYS_clock_nanosleep, Sleep},
          {SYS_sched_yield, Yield},
          {SYS_pause, Suspend},
          {SYS_rt_sigsuspend, Suspend},
          {SYS_rt_sigtimedwait, WaitForSignal},
          {SYS_epoll_wait, EpollWait},
          {SYS_epoll_pwait, EpollWait},
          {SYS_poll, Poll},
          {SYS_ppoll, Poll},
          {SYS_select, Select},
          {SYS_pselect6, Select},
          {SYS_timerfd_create, CreateTimer},
          {SYS_timerfd_gettime, GetOrSetTimer},
          {SYS_timerfd_settime, GetOrSetTimer}};
}

}  // namespace harness::supervisor

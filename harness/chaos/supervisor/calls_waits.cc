// Sleeps, and waits for several descriptors.
#include <sys/select.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "harness/chaos/supervisor/calls.h"

namespace harness::supervisor {
namespace {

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

Next Sleep(World& world, Thread& thread, PendingCall& call) {
  const int first = thread.number() == SYS_nanosleep ? 0 : 2;
  const ClockKind clock =
      first == 0 ? ClockKind::kMonotonic : KindOfClock(thread.Int(0));
  if (clock == ClockKind::kInvalid || clock == ClockKind::kCpu ||
      !IsValid(thread.Read<timespec>(thread.Argument(first)))) {
    return Return(thread, -EINVAL);
  }
  const bool absolute = first != 0 && (thread.Int(1) & TIMER_ABSTIME) != 0;
  const Nanos deadline =
      Deadline(world, thread, call, thread.Argument(first),
               absolute ? std::optional(clock) : std::nullopt);
  NotePoll(world, thread, call);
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
  NotePoll(world, thread, call);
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
  NotePoll(world, thread, call);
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
  NotePoll(world, thread, call);
  const int count = std::clamp(thread.Int(0), 0, 1 << 16);
  const bool plain = thread.number() == SYS_select;
  const uint64_t timeout = thread.Argument(4);
  if (plain && timeout != 0 && !call.deadline) {
    call.deadline = world.clock.now() + ToNanos(thread.Read<timeval>(timeout));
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
  timespec remaining = Remaining(world, deadline);
  if (plain) remaining.tv_nsec /= 1000;
  thread.Write(timeout, remaining);
  if (ready == 0 && world.clock.now() < deadline) {
    return BlockOrInterrupt(
        thread, deadline,
        plain ? 0 : thread.Read<uint64_t>(thread.Argument(5)));
  }
  for (int set = 0; set < 3; ++set) {
    thread.WriteBytes(thread.Argument(1 + set), sets[set]);
  }
  return Return(thread, ready);
}

}  // namespace

CallTable WaitCalls() {
  return {{SYS_nanosleep, Sleep},
          {SYS_clock_nanosleep, Sleep},
          {SYS_sched_yield, Yield},
          {SYS_epoll_wait, EpollWait},
          {SYS_epoll_pwait, EpollWait},
          {SYS_poll, Poll},
          {SYS_ppoll, Poll},
          {SYS_select, Select},
          {SYS_pselect6, Select}};
}

}  // namespace harness::supervisor

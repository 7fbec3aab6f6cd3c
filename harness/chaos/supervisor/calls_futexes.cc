// Futexes. No thread waits in the kernel, so the supervisor has the queues.
#include <linux/futex.h>
#include <sys/syscall.h>

#include <array>
#include <cerrno>
#include <map>
#include <sstream>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/sandbox.h"

namespace harness::supervisor {
namespace {

// Processes can have shared memory at different addresses.
FutexKey KeyOfFutex(const Thread& thread, uint64_t address) {
  if ((thread.Int(1) & FUTEX_PRIVATE_FLAG) == 0) {
    std::istringstream maps(ReadInProc(std::to_string(thread.tid()) + "/maps"));
    for (std::string line; std::getline(maps, line);) {
      if (std::stoull(line.substr(line.find('-') + 1), nullptr, 16) <=
          address) {
        continue;
      }
      std::string range, modes, offset, device, inode;
      std::istringstream(line) >> range >> modes >> offset >> device >> inode;
      if (!modes.ends_with('s')) break;
      return {device.append(" ").append(inode),
              address - std::stoull(range, nullptr, 16) +
                  std::stoull(offset, nullptr, 16)};
    }
  }
  return {std::to_string(thread.pid()), address};
}

// Wakes up to `most` waiters of the futex in argument `index`, and moves up to
// `moved` more to the one in argument 4. Returns the sum.
int WakeFutex(World& world, Thread& waker, int index, int most,
              uint32_t bits = FUTEX_BITSET_MATCH_ANY, int moved = 0) {
  const FutexKey key = KeyOfFutex(waker, waker.Argument(index));
  std::map<uint64_t, std::pair<Thread*, FutexWait*>> waiters;
  for (auto& [tid, thread] : world.processes.MachineOf(waker).threads) {
    if (!thread.call || !thread.call->futex) continue;
    FutexWait& wait = *thread.call->futex;
    if (!wait.woken && wait.key == key && (wait.bits & bits) != 0) {
      waiters[wait.order] = {&thread, &wait};
    }
  }
  int count = 0;
  for (const auto& [order, waiter] : waiters) {
    if (count < most) {
      waiter.first->ready = waiter.second->woken = true;
    } else if (count - most < moved) {
      waiter.second->key = KeyOfFutex(waker, waker.Argument(4));
      waiter.second->order = ++world.futex_waits;
    } else {
      break;
    }
    ++count;
  }
  return count;
}

// Changes the second futex, and wakes its waiters if the old value passes a
// test. futex(2) has the encoding.
Next WakeAfterOperation(World& world, Thread& thread) {
  const auto code = static_cast<uint32_t>(thread.Int(5));
  int32_t operand = static_cast<int32_t>(code << 8) >> 20;
  const int32_t bound = static_cast<int32_t>(code << 20) >> 20;
  if (code >> 31 != 0) operand = 1 << (operand & 31);
  const auto old = thread.Read<int32_t>(thread.Argument(4));
  const std::array values = {operand,
                             static_cast<int32_t>(int64_t{old} + operand),
                             old | operand, old & ~operand, old ^ operand};
  const std::array tests = {old == bound, old != bound,  (old < bound),
                            old <= bound, (old > bound), old >= bound};
  const size_t operation = code >> 28 & 7;
  const size_t test = code >> 24 & 15;
  if (operation >= values.size() || test >= tests.size()) {
    return Return(thread, -ENOSYS);
  }
  thread.Write(thread.Argument(4), values[operation]);
  int count = WakeFutex(world, thread, 0, std::max(thread.Int(2), 1));
  if (tests[test]) {
    count += WakeFutex(world, thread, 4, std::max(thread.Int(3), 1));
  }
  return Return(thread, count);
}

Next WaitOnFutex(World& world, Thread& thread, PendingCall& call, bool absolute,
                 uint32_t bits) {
  const uint64_t address = thread.Argument(0);
  if (!call.futex) {
    const auto value = static_cast<uint32_t>(thread.Int(2));
    if (thread.Read<uint32_t>(address) != value) return Return(thread, -EAGAIN);
    call.futex = {KeyOfFutex(thread, address), value, bits,
                  ++world.futex_waits};
  }
  std::optional<ClockKind> clock;
  if (absolute) {
    clock = (thread.Int(1) & FUTEX_CLOCK_REALTIME) != 0 ? ClockKind::kReal
                                                        : ClockKind::kMonotonic;
  }
  const Nanos deadline =
      Deadline(world, thread, call, thread.Argument(3), clock);
  if (call.futex->woken) return Return(thread, 0);
  if (world.clock.now() >= deadline) {
    NotePoll(world, thread, call);
    return Return(thread, -ETIMEDOUT);
  }
  if (IsInterrupted(thread)) return Interrupt(thread, deadline == kNever);
  return BlockUntil(thread, deadline);
}

Next Futex(World& world, Thread& thread, PendingCall& call) {
  const int operation = thread.Int(1) & FUTEX_CMD_MASK;
  const auto last = static_cast<uint32_t>(thread.Int(5));
  const bool selective =
      operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET;
  const uint32_t bits = selective ? last : FUTEX_BITSET_MATCH_ANY;
  if (bits == 0) return Return(thread, -EINVAL);
  switch (operation) {
    case FUTEX_WAIT:
    case FUTEX_WAIT_BITSET:
      return WaitOnFutex(world, thread, call, selective, bits);
    case FUTEX_WAKE:
    case FUTEX_WAKE_BITSET:
      return Return(thread, WakeFutex(world, thread, 0,
                                      std::max(thread.Int(2), 1), bits));
    case FUTEX_CMP_REQUEUE:
      if (thread.Read<uint32_t>(thread.Argument(0)) != last) {
        return Return(thread, -EAGAIN);
      }
      [[fallthrough]];
    case FUTEX_REQUEUE:
      return Return(thread, WakeFutex(world, thread, 0, thread.Int(2), bits,
                                      thread.Int(3)));
    case FUTEX_WAKE_OP:
      return WakeAfterOperation(world, thread);
    default:
      return Decline(world, thread,
                     "futex operation " + std::to_string(operation), ENOSYS);
  }
}

}  // namespace

CallTable FutexCalls() { return {{SYS_futex, Futex}}; }

}  // namespace harness::supervisor

#include "harness/chaos/supervisor/scheduler.h"

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <set>
#include <vector>

#include "harness/chaos/supervisor/sandbox.h"
#include "harness/chaos/supervisor/watchdog.h"

namespace harness::supervisor {
namespace {

// A busy machine lets the others run after this time.
constexpr Nanos kSlice = 200 * kMicrosecond;
constexpr uint64_t kStallOneIn = 30;
// A machine that makes more calls without a wait counts as an endless loop.
constexpr uint64_t kBusyCallsMax = 4'000'000;

// Seeds AT_RANDOM and installs the clock. The stack has the argument count, the
// arguments, the environment and the auxiliary vector.
void PrepareProgram(World& world, Thread& thread) {
  thread.Execute();
  uint64_t at = thread.registers().rsp;
  at += 8 * (thread.Read<uint64_t>(at) + 2);
  while (thread.Read<uint64_t>(at) != 0) at += 8;
  for (at += 8; thread.Read<uint64_t>(at) != AT_NULL; at += 16) {
    const auto [type, value] = thread.Read<std::array<uint64_t, 2>>(at);
    if (type == AT_RANDOM) {
      thread.WriteBytes(value, world.processes.Entropy(thread, 16));
    }
    if (type == AT_SYSINFO_EHDR) Clock::Install(thread, value);
  }
  std::string& program = world.processes.ProcessOf(thread).program;
  program = ProgramOf(thread.pid());
  ShowAsOwnProgram(program);
  world.processes.MachineOf(thread).timers.remove_if([&](const Timer& timer) {
    return timer.pid == thread.pid() && timer.id != kAlarmTimer;
  });
  world.processes.ReleaseParent(thread.machine(), thread.pid());
}

// rdtsc and rdtscp raise SIGSEGV. Returns false at any other instruction.
bool EmulateTimeStamp(World& world, Thread& thread) {
  user_regs_struct& registers = thread.registers();
  const std::string code = thread.ReadBytes(registers.rip, 3);
  const bool with_processor = code == "\x0f\x01\xf9";
  if (!with_processor && !code.starts_with("\x0f\x31")) return false;
  world.clock.AdvanceTo(world.clock.now() + kMicrosecond);
  const Nanos ticks = world.clock.Read(thread.machine(), ClockKind::kMonotonic);
  registers.rax = ticks & UINT32_MAX;
  registers.rdx = ticks >> 32;
  if (with_processor) registers.rcx = 0;
  registers.rip += with_processor ? 3 : 2;
  thread.StoreRegisters();
  return true;
}

// Runs the thread up to its next trapped call. The thread may be gone then.
void Resume(World& world, Thread& thread) {
  ShowAsOwnProgram(world.processes.ProcessOf(thread).program);
  // Readings of a clock take ever longer too, to end a busy wait.
  uint64_t& readings = world.processes.MachineOf(thread).clock_readings;
  world.clock.Show(thread.machine(), 20 + readings / 128);
  NoteProgress();
  for (long signal = 0; thread.ready;) {
    ptrace(PTRACE_CONT, thread.tid(), 0, std::exchange(signal, 0));
    const int status = thread.Wait();
    if (!WIFSTOPPED(status)) {
      world.processes.Reap(thread, status);
      return;
    }
    thread.LoadRegisters();
    const int event = status >> 16;
    if (event == PTRACE_EVENT_SECCOMP) {
      readings += world.clock.readings();
      thread.call = PendingCall();
      return;
    }
    if (event == PTRACE_EVENT_EXEC) {
      PrepareProgram(world, thread);
    } else if (event != 0) {
      uint64_t child = 0;
      ptrace(PTRACE_GETEVENTMSG, thread.tid(), 0, &child);
      world.processes.Adopt(thread, static_cast<int>(child));
      if (event == PTRACE_EVENT_VFORK) {
        thread.vfork_child = static_cast<int>(child);
        thread.ready = false;
      }
    } else if (WSTOPSIG(status) != SIGSEGV ||
               !EmulateTimeStamp(world, thread)) {
      signal = WSTOPSIG(status);
    }
  }
}

// Work takes its time, but a busy poll must not hold up virtual time. So its
// calls take ever longer.
Nanos CostOfCall(Machine& machine) {
  const uint64_t endless =
      std::max(++machine.busy_calls, kBusyCallsMax) - kBusyCallsMax;
  return std::min<uint64_t>(1 + (machine.polls + endless) / 200, 1000) *
         kMicrosecond;
}

Thread* PreferredThread(Machine& machine) {
  for (auto& [tid, thread] : machine.threads) {
    if (thread.preferred && thread.ready) return &thread;
  }
  return nullptr;
}

void Step(World& world, Machine& machine, Thread& thread, Random& random) {
  const Nanos cost = CostOfCall(machine);
  world.clock.AdvanceTo(world.clock.now() + cost);
  world.processes.ProcessOf(thread).cpu_time += cost;
  const bool preferred = std::exchange(thread.preferred, false);
  thread.wake_at = kNever;
  if (thread.call) {
    if (machine.stall != 0 && !thread.call->attempted && !preferred &&
        random.Below(kStallOneIn) == 0) {
      ++world.stalls;
      thread.wake_at = world.clock.now() + random.Below(machine.stall);
      thread.ready = false;
      return;
    }
    if (Handle(world, thread, *thread.call) == Next::kBlock) {
      if (thread.call) thread.call->attempted = true;
      thread.ready = false;
      return;
    }
    thread.call.reset();
    const Thread* const first = PreferredThread(machine);
    if (first != nullptr && first != &thread) return;
  }
  Resume(world, thread);
}

// Looking at descriptors is slow, so `polls` is true only now and then.
std::vector<Thread*> ReadyThreads(World& world, Machine& machine, bool polls) {
  std::vector<Thread*> ready;
  for (auto& [tid, thread] : machine.threads) {
    thread.ready |= thread.wake_at <= world.clock.now();
    if (!thread.ready && polls && thread.call && AnyReady(*thread.call)) {
      thread.ready = true;
      NoteWork(world, thread, false);  // It has waited for a real event.
    }
    if (thread.ready) ready.push_back(&thread);
  }
  return ready;
}

// Returns true if the machine has more to do.
bool RunSlice(World& world, int id) {
  const Nanos end = world.clock.now() + kSlice;
  Random random{world.seed, kSchedule, static_cast<uint64_t>(id),
                world.clock.now() / kMillisecond};
  for (int tid = 0; world.clock.now() < end;) {
    const auto found = world.processes.machines().find(id);
    if (found == world.processes.machines().end()) return false;
    Machine& machine = found->second;
    if (machine.paused) return false;
    std::vector<Thread*> ready = ReadyThreads(world, machine, tid == 0);
    if (ready.empty() && tid != 0) ready = ReadyThreads(world, machine, true);
    if (ready.empty()) {
      machine.busy_calls = machine.polls = machine.clock_readings = 0;
      return false;
    }
    const auto last = std::ranges::find(ready, tid, &Thread::tid);
    const bool continues = last != ready.end() && random.Below(4) != 0;
    Thread* thread = PreferredThread(machine);
    if (thread == nullptr) {
      thread = continues ? *last : ready[random.Below(ready.size())];
    }
    tid = thread->tid();
    Step(world, machine, *thread, random);
    world.processes.WakeNeighbours(id);
  }
  return true;
}

// Activates the machines with a thread or a timer that is due. Returns the time
// at which the next one is.
Nanos WakeDue(World& world) {
  const Nanos now = world.clock.now();
  Nanos next = kNever;
  const auto note = [&](int id, Nanos due) {
    if (due <= now) world.processes.active().insert(id);
    next = std::min(next, due);
  };
  for (auto& [id, machine] : world.processes.machines()) {
    next = std::min(next, FireTimers(world, id));
    if (machine.paused) continue;
    for (auto& [tid, thread] : machine.threads) note(id, thread.wake_at);
  }
  return next;
}

}  // namespace

void RunUntil(World& world, Nanos until) {
  std::set<int>& active = world.processes.active();
  while (!world.channel.interrupted()) {
    for (const int id : std::exchange(active, {})) {
      if (RunSlice(world, id)) active.insert(id);
    }
    const Nanos delivery = world.network.Advance(active);
    const Nanos datagram = world.datagrams.Advance(world.clock.now(), active);
    const Nanos next = std::min(
        {until, delivery, datagram, CompleteAio(world), WakeDue(world)});
    if (world.clock.now() >= until || world.channel.interrupted()) return;
    if (active.empty()) world.clock.AdvanceTo(next);
  }
}

}  // namespace harness::supervisor

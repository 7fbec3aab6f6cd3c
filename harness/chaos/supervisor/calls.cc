#include "harness/chaos/supervisor/calls.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/seccomp.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <map>

#include "harness/chaos/supervisor/calls_untrapped.h"
#include "harness/chaos/supervisor/local_socket.h"
#include "harness/chaos/supervisor/sandbox.h"

namespace harness::supervisor {
namespace {

constexpr int64_t kSecondsMax = 4'000'000'000;  // Sums of times must fit.
constexpr int kRestartError = 512;              // The kernel's ERESTARTSYS.

const std::map<long, Handler>& Handlers() {
  static const std::map<long, Handler> handlers = [] {
    std::map<long, Handler> all;
    for (const CallTable& table :
         {AioCalls(), FileCalls(), FutexCalls(), NameCalls(), ProcessCalls(),
          SignalCalls(), SocketCalls(), TimerCalls(), TransferCalls(),
          WaitCalls()}) {
      for (const auto& [number, handler] : table) all[number] = handler;
    }
    return all;
  }();
  return handlers;
}

uint64_t SignalSet(const std::string& status, const std::string& field) {
  return std::stoull(status.substr(status.find("\n" + field) + 8), nullptr, 16);
}

std::string StatusOf(const Thread& thread) {
  return ReadInProc(std::to_string(thread.tid()) + "/status");
}

}  // namespace

World::World(uint64_t trial_seed, Fd journal)
    : seed(trial_seed),
      clock(seed),
      channel(clock, std::move(journal)),
      links(seed, clock),
      network(clock, channel, links, sockets),
      datagrams(channel, links, sockets),
      processes(channel),
      standard_output(open(kStandardOutput, O_RDWR | O_CLOEXEC)),
      standard_error(open(kStandardError, O_RDWR | O_CLOEXEC)) {}

std::vector<sock_filter> SeccompFilter() {
  std::vector<sock_filter> filter = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  const auto decide = [&](uint32_t value, uint32_t action) {
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, action));
  };
  for (const long number : HarmlessCalls()) {
    if (number == SYS_fcntl || Handlers().contains(number)) continue;
    decide(number, SECCOMP_RET_ALLOW);
  }
  // With these commands of fcntl, the kernel sends signals unseen.
  filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fcntl, 1, 0));
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE));
  filter.push_back(
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args[1])));
  for (const int command : {F_SETOWN, F_SETOWN_EX, F_SETLEASE, F_NOTIFY}) {
    decide(command, SECCOMP_RET_TRACE);
  }
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  return filter;
}

Next Handle(World& world, Thread& thread, PendingCall& call) {
  const auto found = Handlers().find(thread.number());
  if (found == Handlers().end()) {
    NoteUnmodelled(world, thread,
                   thread.number() == SYS_fcntl ? "fcntl for SIGIO"
                                                : CallName(thread.number()));
    return Next::kResume;
  }
  ShowPendingSignals(world, thread);
  return found->second(world, thread, call);
}

Next Return(Thread& thread, long result) {
  thread.Return(result);
  return Next::kResume;
}

Next Decline(World& world, Thread& thread, const std::string& what, int error) {
  world.channel.Report("declined", thread.machine(), what);
  return Return(thread, -error);
}

void NoteUnmodelled(World& world, const Thread& thread,
                    const std::string& what) {
  if (thread.machine() < kFirstClient && world.unmodelled.insert(what).second) {
    world.channel.Report("unmodelled", thread.machine(), what);
  }
}

void NotePoll(World& world, const Thread& thread, const PendingCall& call) {
  world.processes.MachineOf(thread).polls += !call.attempted;
}

void NoteWork(World& world, const Thread& thread, bool on_file) {
  Machine& machine = world.processes.MachineOf(thread);
  machine.polls = 0;
  if (on_file) machine.clock_readings = 0;
}

Nanos Deadline(World& world, Thread& thread, PendingCall& call,
               uint64_t address, std::optional<ClockKind> clock) {
  if (!call.deadline && address == 0) call.deadline = kNever;
  if (!call.deadline) {
    const Nanos time = ToNanos(thread.Read<timespec>(address));
    call.deadline = clock ? world.clock.TimeOf(thread.machine(), *clock, time)
                          : world.clock.now() + time;
    call.follows_real_clock = clock == ClockKind::kReal;
  }
  return *call.deadline;
}

Next BlockUntil(Thread& thread, Nanos deadline) {
  thread.wake_at = deadline;
  return Next::kBlock;
}

void AddPolled(PendingCall& call, Fd file, int16_t events) {
  call.polled.push_back({file.get(), events, 0});
  call.files.push_back(std::move(file));
}

bool AnyReady(PendingCall& call) {
  return !call.polled.empty() &&
         poll(call.polled.data(), call.polled.size(), 0) > 0;
}

uint64_t PendingSignals(Thread& thread) {
  if (!thread.signalled) return 0;
  const std::string status = StatusOf(thread);
  const uint64_t pending =
      SignalSet(status, "SigPnd") | SignalSet(status, "ShdPnd");
  thread.signalled = pending != 0;
  return pending;
}

bool IsInterrupted(Thread& thread, std::optional<uint64_t> mask) {
  const uint64_t pending = PendingSignals(thread);
  if (pending == 0) return false;
  const std::string status = StatusOf(thread);
  const uint64_t harmless = SignalBit(SIGCHLD) | SignalBit(SIGURG) |
                            SignalBit(SIGWINCH) | SignalBit(SIGCONT);
  const uint64_t ignored =
      SignalSet(status, "SigIgn") | (harmless & ~SignalSet(status, "SigCgt"));
  return (pending & ~ignored & ~mask.value_or(SignalSet(status, "SigBlk"))) !=
         0;
}

Next Interrupt(Thread& thread, bool restarts) {
  if (!restarts) return Return(thread, -EINTR);
  // The kernel restarts only a call that it has entered.
  thread.Execute(SYS_getpid, {});
  thread.registers().rax = -kRestartError;
  thread.StoreRegisters();
  return Next::kResume;
}

Nanos RealTime(World& world, const Thread& thread) {
  return world.clock.Read(thread.machine(), ClockKind::kReal);
}

bool IsValid(timespec time) {
  return time.tv_sec >= 0 && static_cast<Nanos>(time.tv_nsec) < kSecond;
}

Nanos ToNanos(timeval time) {
  return ToNanos(timespec{time.tv_sec, 0}) +
         std::clamp<int64_t>(time.tv_usec, 0, kSecondsMax) * kMicrosecond;
}

Nanos ToNanos(timespec time) {
  return std::clamp<int64_t>(time.tv_sec, 0, kSecondsMax) * kSecond +
         std::clamp<int64_t>(time.tv_nsec, 0, kSecond);
}

timespec ToTimespec(Nanos time) {
  return {static_cast<time_t>(time / kSecond),
          static_cast<long>(time % kSecond)};
}

std::optional<Next> AwaitFile(World& world, Thread& thread, PendingCall& call,
                              const Fd& file, int16_t events, int error) {
  if (!call.deadline) {
    if ((MessageFlags(thread) & MSG_DONTWAIT) != 0 ||
        (fcntl(file.get(), F_GETFL) & O_NONBLOCK) != 0) {
      return std::nullopt;
    }
    AddPolled(call, Fd(fcntl(file.get(), F_DUPFD_CLOEXEC, 0)), events);
    timeval limit{};
    socklen_t size = sizeof limit;
    getsockopt(file.get(), SOL_SOCKET,
               events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, &limit, &size);
    const Nanos timeout = ToNanos(limit);
    call.deadline = timeout == 0 ? kNever : world.clock.now() + timeout;
  }
  if (AnyReady(call)) return std::nullopt;
  if (IsInterrupted(thread)) return Interrupt(thread, call.deadline == kNever);
  if (world.clock.now() >= *call.deadline) return Return(thread, -error);
  return BlockUntil(thread, *call.deadline);
}

std::pair<ino_t, std::string> CreateDoorbell(World& world, Thread& thread,
                                             int flags) {
  const uint64_t type = SOCK_DGRAM | (flags & (O_NONBLOCK | O_CLOEXEC));
  const long fd = thread.Execute(SYS_socket, {AF_UNIX, type});
  if (fd < 0) return {};
  const Fd file = thread.Borrow(static_cast<int>(fd));
  const std::string name = "doorbell" + std::to_string(++world.doorbells);
  BindToName(file, name);
  return {SocketInode(file), name};
}

}  // namespace harness::supervisor

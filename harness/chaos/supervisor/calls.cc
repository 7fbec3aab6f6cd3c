#include "harness/chaos/supervisor/calls.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/seccomp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <map>

#include "harness/chaos/supervisor/sandbox.h"

namespace harness::supervisor {
namespace {

constexpr int64_t kSecondsMax = 4'000'000'000;  // Sums of times must fit.

const std::map<long, Handler>& Handlers() {
  static const std::map<long, Handler> handlers = [] {
    std::map<long, Handler> all;
    for (const CallTable& table :
         {AioCalls(), FileCalls(), NameCalls(), ProcessCalls(), SocketCalls(),
          TransferCalls(), WaitCalls()}) {
      for (const auto& [number, handler] : table) all[number] = handler;
    }
    return all;
  }();
  return handlers;
}

constexpr uint64_t Bit(int signal) { return uint64_t{1} << (signal - 1); }

uint64_t SignalSet(const std::string& status, const std::string& field) {
  return std::stoull(status.substr(status.find("\n" + field) + 8), nullptr, 16);
}

std::string StatusOf(const Thread& thread) {
  return ReadInProc(std::to_string(thread.tid()) + "/status");
}

}  // namespace

World::World(uint64_t trial_seed, Fd journal)
    : seed(trial_seed),
      channel(clock, std::move(journal)),
      network(seed, clock, channel),
      processes(channel, network),
      standard_output(open(kStandardOutput, O_RDWR | O_CLOEXEC)),
      standard_error(open(kStandardError, O_RDWR | O_CLOEXEC)) {}

std::vector<sock_filter> SeccompFilter() {
  std::vector<sock_filter> filter = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS),
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  for (const auto& [number, handler] : Handlers()) {
    filter.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K,
                              static_cast<uint32_t>(number), 0, 1));
    filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE));
  }
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  return filter;
}

Next Handle(World& world, Thread& thread, PendingCall& call) {
  const auto found = Handlers().find(thread.number());
  if (found == Handlers().end()) thread.Unsupported("a seccomp tracer");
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
  const uint64_t harmless =
      Bit(SIGCHLD) | Bit(SIGURG) | Bit(SIGWINCH) | Bit(SIGCONT);
  const uint64_t ignored =
      SignalSet(status, "SigIgn") | (harmless & ~SignalSet(status, "SigCgt"));
  return (pending & ~ignored & ~mask.value_or(SignalSet(status, "SigBlk"))) !=
         0;
}

Nanos ToNanos(timespec time) {
  return std::clamp<int64_t>(time.tv_sec, 0, kSecondsMax) * kSecond +
         std::clamp<int64_t>(time.tv_nsec, 0, kSecond);
}

timespec ToTimespec(Nanos time) {
  return {static_cast<time_t>(time / kSecond),
          static_cast<long>(time % kSecond)};
}

Next AwaitFile(World& world, Thread& thread, PendingCall& call, const Fd& file,
               int16_t events) {
  if (!call.deadline) {
    if ((fcntl(file.get(), F_GETFL) & O_NONBLOCK) != 0) return Next::kResume;
    AddPolled(call, Fd(fcntl(file.get(), F_DUPFD_CLOEXEC, 0)), events);
    timeval limit{};
    socklen_t size = sizeof limit;
    getsockopt(file.get(), SOL_SOCKET,
               events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, &limit, &size);
    const Nanos timeout = ToNanos({limit.tv_sec, limit.tv_usec * 1000});
    call.deadline = timeout == 0 ? kNever : world.clock.now() + timeout;
  }
  // With a pending signal, the kernel interrupts the call by itself.
  if (AnyReady(call) || IsInterrupted(thread)) return Next::kResume;
  if (world.clock.now() >= *call.deadline) return Return(thread, -EAGAIN);
  return BlockUntil(thread, *call.deadline);
}

}  // namespace harness::supervisor

// The system calls at which a thread stops: those that can block, or whose
// result can differ between runs. The kernel runs all others unseen.
//
// To trap another call, add a row to the table of its calls_*.cc.
#pragma once

#include <linux/filter.h>

#include <cstdint>
#include <ctime>
#include <map>
#include <string>
#include <vector>

#include "harness/chaos/supervisor/aio.h"
#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/channel.h"
#include "harness/chaos/supervisor/clock.h"
#include "harness/chaos/supervisor/disk.h"
#include "harness/chaos/supervisor/network.h"
#include "harness/chaos/supervisor/processes.h"

namespace harness::supervisor {

// The state of one trial.
struct World {
  World(uint64_t trial_seed, Fd journal);

  uint64_t seed;
  Clock clock;
  Channel channel;
  Disk disk;
  std::map<int, DiskFaults> disk_faults;   // By node.
  std::map<std::string, int> disk_counts;  // Of the faults that took effect.
  AioContexts aio;
  Network network;
  Processes processes;
  Fd standard_output;  // The reading ends of the two FIFOs.
  Fd standard_error;
  uint64_t futex_waits = 0;
  int stalls = 0;
};

// A handler sees its call again whenever the blocked thread may be able to
// continue. Unless the handler has set a result, the kernel then runs the call.
enum class Next { kResume, kBlock };
using Handler = Next (*)(World&, Thread&, PendingCall&);
struct TrappedCall {
  long number = 0;
  Handler handler = nullptr;
};
using CallTable = std::vector<TrappedCall>;

CallTable AioCalls();
CallTable FileCalls();
CallTable NameCalls();
CallTable ProcessCalls();
CallTable SocketCalls();
CallTable TransferCalls();
CallTable WaitCalls();

std::vector<sock_filter> SeccompFilter();
// REQUIRES: the thread has stopped at a trapped call.
Next Handle(World& world, Thread& thread, PendingCall& call);

// The rest is for handlers.

Next Return(Thread& thread, long result);
// Fails the call with `error`, for the program to use an alternative. The
// driver mentions `what` if the program then does not work.
Next Decline(World& world, Thread& thread, const std::string& what, int error);

// Blocks until `deadline`, or until a descriptor in `call.polled` is ready.
Next BlockUntil(Thread& thread, Nanos deadline);
void AddPolled(PendingCall& call, Fd file, int16_t events);
bool AnyReady(PendingCall& call);

// Returns the set of signals that are pending for the thread.
uint64_t PendingSignals(Thread& thread);
// True if a signal would interrupt the call. `mask` replaces the thread's own.
bool IsInterrupted(Thread& thread, std::optional<uint64_t> mask = {});

Nanos ToNanos(timespec time);
timespec ToTimespec(Nanos time);

// Returns kResume, without a result, once `file` is ready for the transfer or
// if the call would not block. Honours the timeouts of a socket.
Next AwaitFile(World& world, Thread& thread, PendingCall& call, const Fd& file,
               int16_t events);

// Returns the path in the argument `index`. A relative one starts at the
// descriptor in the argument `directory`, if the call has one.
inline constexpr int kNoDirectory = -1;
std::string AbsolutePath(const Thread& thread, int directory, int index);

// Also stores the status of any open file in `info`.
bool IsRegularOnDisk(World& world, const Fd& file, struct stat& info);
// Handles a write to a regular file.
Next WriteToDisk(World& world, Thread& thread, PendingCall& call,
                 const Fd& file);

}  // namespace harness::supervisor

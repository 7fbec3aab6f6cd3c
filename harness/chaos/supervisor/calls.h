// The system calls at which a thread stops: those that can block, or whose
// result can differ between runs. calls_untrapped.h is about the others.
//
// To trap another call, add a row to the table of its calls_*.cc.
#pragma once

#include <linux/filter.h>

#include <cerrno>
#include <cstdint>
#include <ctime>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/chaos/supervisor/aio.h"
#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/buffers.h"
#include "harness/chaos/supervisor/channel.h"
#include "harness/chaos/supervisor/clock.h"
#include "harness/chaos/supervisor/datagrams.h"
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
  Links links;
  Sockets sockets;
  Network network;
  Datagrams datagrams;
  Processes processes;
  Fd standard_output;  // The reading ends of the two FIFOs.
  Fd standard_error;
  uint64_t futex_waits = 0;
  int doorbells = 0;
  int stalls = 0;
  std::set<std::string> unmodelled;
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
CallTable FutexCalls();
CallTable NameCalls();
CallTable ProcessCalls();
CallTable SignalCalls();
CallTable SocketCalls();
CallTable TimerCalls();
CallTable TransferCalls();
CallTable WaitCalls();

std::vector<sock_filter> SeccompFilter();
// REQUIRES: the thread has stopped at a trapped call.
Next Handle(World& world, Thread& thread, PendingCall& call);

// Fires the machine's timers that are due, and returns when the next one is.
Nanos FireTimers(World& world, int id);
// Sets how far the machine's real clock is ahead.
void SetClockError(World& world, int id, int64_t error);

// The rest is for handlers.

Next Return(Thread& thread, long result);
// Fails the call with `error`, for the program to use an alternative. The
// driver mentions `what` if the program then does not work.
Next Decline(World& world, Thread& thread, const std::string& what, int error);
// A failure names `what`, because it may be the supervisor's fault.
void NoteUnmodelled(World& world, const Thread& thread,
                    const std::string& what);

// A machine that polls without working makes time pass ever faster.
void NotePoll(World& world, const Thread& thread, const PendingCall& call);
void NoteWork(World& world, const Thread& thread, bool on_file);

// `address` points to a timespec, or is null. That is a duration, unless it is
// a reading of `clock`. A call's first deadline stays.
Nanos Deadline(World& world, Thread& thread, PendingCall& call,
               uint64_t address, std::optional<ClockKind> clock = {});
// Blocks until `deadline`, or until a descriptor in `call.polled` is ready.
Next BlockUntil(Thread& thread, Nanos deadline);
void AddPolled(PendingCall& call, Fd file, int16_t events);
bool AnyReady(PendingCall& call);

constexpr uint64_t SignalBit(int signal) { return uint64_t{1} << (signal - 1); }
// Returns the set of signals that are pending for the thread.
uint64_t PendingSignals(Thread& thread);
// True if a signal would interrupt the call. `mask` replaces the thread's own.
bool IsInterrupted(Thread& thread, std::optional<uint64_t> mask = {});
// Ends the call with EINTR. If it `restarts`, SA_RESTART repeats it instead.
// REQUIRES: IsInterrupted(thread).
Next Interrupt(Thread& thread, bool restarts);

// What the real clock of the thread's machine shows.
Nanos RealTime(World& world, const Thread& thread);
bool IsValid(timespec time);
Nanos ToNanos(timespec time);
Nanos ToNanos(timeval time);
timespec ToTimespec(Nanos time);

// Returns nothing once `file` is ready for the transfer, or if the call would
// not block. After the timeout of a socket, the call fails with `error`.
std::optional<Next> AwaitFile(World& world, Thread& thread, PendingCall& call,
                              const Fd& file, int16_t events,
                              int error = EAGAIN);

// Makes the call return a new doorbell with the O_NONBLOCK and O_CLOEXEC of
// `flags`. Returns its inode, or 0 after an error, and its name.
std::pair<ino_t, std::string> CreateDoorbell(World& world, Thread& thread,
                                             int flags);
// Both return null for any other file.
Timer* FindTimerFile(World& world, const Thread& thread, ino_t inode);
SignalFile* FindSignalFile(World& world, const Thread& thread, ino_t inode);
// Makes each signalfd readable if this thread has one of its signals.
void ShowPendingSignals(World& world, Thread& thread);

// The transfers on doorbells.
Next ReadTimerFile(World& world, Thread& thread, PendingCall& call,
                   const Fd& file, Timer& timer);
Next ReadSignalFile(World& world, Thread& thread, PendingCall& call,
                    const Fd& doorbell, SignalFile& file);
Next ReceiveDatagrams(World& world, Thread& thread, PendingCall& call,
                      const Fd& file, Socket& socket);
Next SendDatagrams(World& world, Thread& thread, const Fd& file,
                   Socket& socket);

// `at` points to a sockaddr_in, and `size_at` to its size.
Endpoint ReadTarget(const Thread& thread, uint64_t at);
void WriteEndpoint(const Thread& thread, uint64_t at, uint64_t size_at,
                   Endpoint endpoint);
// Returns and clears the socket's error.
int TakeError(Socket& socket, const Fd& file);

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

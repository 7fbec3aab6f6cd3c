// The machines, their processes and their threads.
#pragma once

#include <linux/filter.h>
#include <poll.h>

#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/channel.h"
#include "harness/chaos/supervisor/disk.h"
#include "harness/chaos/supervisor/timers.h"
#include "harness/chaos/supervisor/tracee.h"

namespace harness::supervisor {

// A process or a file, and an address or an offset in it.
using FutexKey = std::pair<std::string, uint64_t>;

struct FutexWait {
  FutexKey key;
  uint32_t value = 0;
  uint32_t bits = 0;
  uint64_t order = 0;  // Waiters wake in this order.
  bool woken = false;
};

// A trapped call keeps this until it completes.
struct PendingCall {
  std::optional<Nanos> deadline;
  bool follows_real_clock = false;  // A jump moves the deadline.
  std::vector<Fd> files;  // Our copies of the descriptors in `polled`.
  std::vector<pollfd> polled;
  std::optional<FutexWait> futex;
  size_t transferred = 0;
  std::optional<Disk::Flush> flush;
  std::optional<Nanos> flush_ends;
  bool attempted = false;
};

struct Thread : Tracee {
  using Tracee::Tracee;

  // A thread that is not ready waits for `wake_at`, or for what its call needs.
  bool ready = true;
  Nanos wake_at = kNever;
  std::optional<PendingCall> call;
  bool signalled = false;  // A signal may be pending.
  bool preferred = false;  // It runs next, to take a signal of its process.
  bool awaits_child = false;
  int vfork_child = 0;  // It must not run until that has its own program.
  bool exits_alone = false;
};

// A signalfd, which is a doorbell.
struct SignalFile {
  ino_t inode = 0;
  std::string doorbell;
  int fd = 0;  // The number under which it was last used.
  uint64_t mask = 0;
  bool readable = false;
};

struct Process {
  int machine = 0;
  Fd pidfd;
  std::string program;
  Nanos cpu_time = 0;
  int timers_created = 0;
};

struct Machine {
  std::string folder;
  Random entropy{};
  int pid = 0;  // Of the first process. The machine ends with it.
  std::map<int, Thread> threads;
  bool paused = false;
  Nanos stall = 0;            // The longest delay of a call or an fsync.
  bool reports_sync = false;  // The driver waits for the next fsync.
  // These count since all its threads last waited.
  uint64_t busy_calls = 0;
  uint64_t polls = 0;           // Also since its last data or event.
  uint64_t clock_readings = 0;  // Also since its last transfer on a file.
  std::list<Timer> timers;
  std::list<SignalFile> signal_files;
};

class Processes {
 public:
  explicit Processes(Channel& channel) : channel_(channel) {}

  // `machine` has its folder and its entropy. The program starts when the
  // scheduler runs it.
  void Start(int id, Machine machine, std::vector<std::string> arguments,
             std::vector<std::string> environment,
             std::vector<sock_filter> filter);
  // Adds the thread or the process that `parent` has just created.
  Thread& Adopt(const Thread& parent, int tid);
  // Removes a thread that has ended, and all that ends with it.
  void Reap(Thread& thread, int status);
  void KillProcess(int pid);
  void KillMachine(int id);
  // Sends a signal to the machine's first process, if the machine runs.
  void Signal(int id, int signal);
  // Makes one thread, or all of the machine, look for a pending signal.
  void NoteSignal(int id, int tid = 0);
  // True if another machine has this thread or process.
  bool IsElsewhere(int id, int tid) const;
  // The machine has a Unix socket to that of `pid`, which bypasses the network.
  void Introduce(int id, int pid);
  // To be called when the machine may have used such a socket.
  void WakeNeighbours(int id);
  // Lets the parent of a vfork continue.
  void ReleaseParent(int id, int child);
  int ThreadCount(int pid);
  std::string Entropy(const Thread& thread, size_t size);

  std::map<int, Machine>& machines() { return machines_; }
  std::map<int, Process>& all() { return processes_; }
  Machine& MachineOf(const Thread& t) { return machines_.at(t.machine()); }
  Process& ProcessOf(const Thread& t) { return processes_.at(t.pid()); }
  // The machines in which a thread may be able to run.
  std::set<int>& active() { return active_; }

 private:
  Thread& AddThread(int id, int tid, int pid);
  static void WakeChangedFutexes(Machine& machine);
  int RemoveProcess(int pid, std::optional<int> main_status);
  void EndProcess(int pid, std::optional<int> main_status);

  Channel& channel_;
  std::map<int, Machine> machines_;
  std::map<int, Process> processes_;
  std::set<int> active_;
  std::map<int, std::set<int>> neighbours_;
};

}  // namespace harness::supervisor

// The machines, their processes and their threads.
#pragma once

#include <linux/filter.h>
#include <poll.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/channel.h"
#include "harness/chaos/supervisor/disk.h"
#include "harness/chaos/supervisor/network.h"
#include "harness/chaos/supervisor/tracee.h"

namespace harness::supervisor {

// A trapped call keeps this until it completes.
struct PendingCall {
  std::optional<Nanos> deadline;
  std::vector<Fd> files;  // Our copies of the descriptors in `polled`.
  std::vector<pollfd> polled;
  uint64_t futex = 0;  // The address that it waits on.
  uint32_t futex_value = 0;
  uint64_t futex_order = 0;  // Waiters wake in this order.
  bool woken = false;
  size_t written = 0;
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
  int vfork_child = 0;     // It must not run until that has its own program.
  bool exits_alone = false;
};

// A timerfd. The program has an eventfd instead, to which we write.
struct Timer {
  Fd file;
  Nanos due = kNever;
  Nanos period = 0;
};

struct Process {
  int machine = 0;
  Fd pidfd;
  std::string program;
  std::map<int, Timer> timers;  // By descriptor.
};

struct Machine {
  std::string folder;
  Random entropy{};
  int pid = 0;  // Of the first process. The machine ends with it.
  std::map<int, Thread> threads;
  bool paused = false;
  Nanos stall = 0;            // The longest delay of a call or an fsync.
  bool reports_sync = false;  // The driver waits for the next fsync.
  uint64_t busy_calls = 0;    // Since all its threads last waited.
};

class Processes {
 public:
  Processes(Channel& channel, Network& network)
      : channel_(channel), network_(network) {}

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
  // Makes the machine's threads look for a pending signal.
  void NoteSignal(int id);
  // Lets the parent of a vfork continue.
  void ReleaseParent(int id, int child);
  int ThreadCount(int pid);
  void FillWithEntropy(const Thread& thread, uint64_t address, size_t size);

  std::map<int, Machine>& machines() { return machines_; }
  std::map<int, Process>& all() { return processes_; }
  Machine& MachineOf(const Thread& t) { return machines_.at(t.machine()); }
  Process& ProcessOf(const Thread& t) { return processes_.at(t.pid()); }
  // The machines in which a thread may be able to run.
  std::set<int>& active() { return active_; }

 private:
  Thread& AddThread(int id, int tid, int pid);
  int RemoveProcess(int pid, std::optional<int> main_status);
  void EndProcess(int pid, std::optional<int> main_status);

  Channel& channel_;
  Network& network_;
  std::map<int, Machine> machines_;
  std::map<int, Process> processes_;
  std::set<int> active_;
};

}  // namespace harness::supervisor

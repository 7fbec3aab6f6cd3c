// Runs unmodified Linux programs as one deterministic cluster: one thread at a
// time, in virtual time, with seeded randomness and a simulated network.
//
// harness/chaos/supervised/ is the driver. It sends one command per line. Times
// are nanoseconds since the start, and bytes are hexadecimal.
//
//   start MACHINE ENTROPY COUNT WORD...   COUNT arguments, then the environment
//   kill MACHINE | signal NODE NUMBER | wipe NODE | sync
//   clock NODE ERROR                      how far its real clock is ahead
//   lose NODE power|tear|names            makes the last kill a power cut
//   fail NODE write|flush ACTIVE
//   set NODE PAUSED STALL REPORTS_SYNC
//   link FROM TO CUT DELAY | reset NODE NODE
//   dial STREAM ADDRESS PORT | send STREAM BYTES | close STREAM
//   run UNTIL | counts | release
//
// Only the last three reply: with lines `TIME KIND ID BYTES`, of which the last
// has the kind `time`. The protocol is internal.
#include <fcntl.h>
#include <sys/ptrace.h>

#include <csignal>
#include <cstdio>
#include <exception>
#include <string>
#include <string_view>
#include <vector>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/mounts.h"
#include "harness/chaos/supervisor/sandbox.h"
#include "harness/chaos/supervisor/scheduler.h"
#include "harness/chaos/supervisor/system_files.h"
#include "harness/chaos/supervisor/watchdog.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

using Words = std::vector<std::string>;

void Start(World& world, int id, const Words& words) {
  Words arguments;
  Words environment = SandboxEnvironment();
  for (size_t i = 4; i < words.size(); ++i) {
    (i - 4 < std::stoul(words[3]) ? arguments : environment)
        .push_back(FromHex(words[i]));
  }
  Machine machine;
  machine.folder = FolderOf(id);
  machine.entropy = {world.seed, kEntropy, std::stoull(words.at(2))};
  if (!world.links.HasPower(id)) world.clock.Reboot(id);
  world.links.SetPower(id, true);
  world.disk.EvictFailedPages(id);
  world.disk_faults.erase(id);
  const MachineMounts mounts(id);
  world.disk.NoteSharedMemory();
  world.processes.Start(id, std::move(machine), std::move(arguments),
                        std::move(environment), SeccompFilter());
}

void Set(World& world, int id, const Words& words) {
  const auto found = world.processes.machines().find(id);
  if (found == world.processes.machines().end()) return;
  found->second.paused = words.at(2) == "1";
  found->second.stall = std::stoull(words.at(3));
  found->second.reports_sync = words.at(4) == "1";
  world.processes.active().insert(id);
}

void LoseUnsynced(World& world, int node, const std::string& kind) {
  Disk::PowerCut cut;
  cut.loses_names = kind == "names";
  if (kind == "tear") {
    cut.tearing = {world.seed, kTear, static_cast<uint64_t>(node),
                   world.clock.now()};
  }
  const Disk::Losses losses = world.disk.CutPower(node, cut);
  world.disk_counts[kind] += losses.written_files;
  world.channel.Report("lost", losses.changed_files);
}

void SyncDisk(World& world) {
  Disk::Flush flush = world.disk.BeginFlush(kFirstClient);
  world.disk.AddAllToFlush(flush);
  Disk::Commit(flush);
}

void ReportCounts(World& world) {
  const Links::Counts& counts = world.links.counts();
  world.channel.Report("held", counts.held);
  world.channel.Report("delayed", counts.delayed);
  world.channel.Report("reset", counts.reset);
  world.channel.Report("stalled", world.stalls);
  for (const auto& [name, count] : world.disk_counts) {
    world.channel.Report(name, count);
  }
  world.channel.Reply();
}

// Leaves the processes stopped and untraced, for a debugger. The trial is over.
void Release(World& world) {
  for (auto& [id, machine] : world.processes.machines()) {
    for (auto& [tid, thread] : machine.threads) {
      tgkill(thread.pid(), tid, SIGSTOP);
      ptrace(PTRACE_DETACH, tid, 0, 0);
      if (id < kFirstClient && tid == thread.pid()) {
        world.channel.Report("released", id, std::to_string(tid));
      }
    }
  }
  world.channel.Reply();
}

void Execute(World& world, const Words& words) {
  const std::string& verb = words[0];
  const auto number = [&](size_t index) { return std::stoi(words.at(index)); };
  if (verb == "run") {
    RunUntil(world, kEpoch + std::stoull(words.at(1)));
    world.channel.Reply();
  } else if (verb == "counts") {
    ReportCounts(world);
  } else if (verb == "release") {
    Release(world);
  } else if (verb == "start") {
    Start(world, number(1), words);
  } else if (verb == "kill") {
    world.processes.KillMachine(number(1));
  } else if (verb == "signal") {
    world.processes.Signal(number(1), number(2));
  } else if (verb == "clock") {
    SetClockError(world, number(1), std::stoll(words.at(2)));
  } else if (verb == "lose") {
    world.network.CutPower(number(1));
    LoseUnsynced(world, number(1), words.at(2));
  } else if (verb == "wipe") {
    world.disk_counts["wipe"] += world.disk.Wipe(number(1));
  } else if (verb == "fail") {
    DiskFaults& faults = world.disk_faults[number(1)];
    (words.at(2) == "write" ? faults.fails_writes : faults.fails_flushes) =
        number(3) != 0;
  } else if (verb == "sync") {
    SyncDisk(world);
  } else if (verb == "set") {
    Set(world, number(1), words);
  } else if (verb == "link") {
    world.links.Set(number(1), number(2),
                    {number(3) != 0, std::stoull(words.at(4))});
  } else if (verb == "reset") {
    world.network.Reset(number(1), number(2));
  } else if (verb == "dial") {
    world.network.Dial(
        number(1), {static_cast<uint32_t>(std::stoul(words.at(2))), number(3)});
  } else if (verb == "send") {
    world.network.Send(number(1), FromHex(words.at(2)));
  } else if (verb == "close") {
    world.network.Close(number(1));
  } else {
    Abort("the supervisor has no command " + verb);
  }
}

void Supervise(uint64_t seed, const char* journal_path) {
  Fd journal(
      open(journal_path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
  if (!journal.valid()) Forbid(std::string("cannot create ") + journal_path);
  (void)signal(SIGPIPE, SIG_IGN);
  EnterSandbox();
  CreateSystemFiles();
  MountDisk();
  StartWatchdog();
  World world(seed, std::move(journal));
  while (const auto words = ReadCommand()) Execute(world, *words);
  // Only a process that we wait for counts towards the driver's CPU time.
  while (!world.processes.machines().empty()) {
    world.processes.KillMachine(world.processes.machines().begin()->first);
  }
}

}  // namespace
}  // namespace harness::supervisor

int main(int argc, char** argv) {
  if (argc != 3) {
    std::puts(
        "Usage: raftproof_supervisor SEED JOURNAL\n"
        "`raftproof chaos --server` starts this program.");
    return argc == 2 && std::string_view(argv[1]) == "--help" ? 0 : 2;
  }
  try {
    harness::supervisor::Supervise(std::stoull(argv[1]), argv[2]);
  } catch (const std::exception& error) {
    harness::supervisor::Abort(std::string("the supervisor has failed: ") +
                               error.what());
  }
  return 0;
}

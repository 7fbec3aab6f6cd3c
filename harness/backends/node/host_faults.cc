// The part of NodeHost that ends processes, injects faults, and checks
// how the node reacts to them.
#include <fmt/format.h>

#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/named/node_faults.h"
#include "harness/backends/node/checks/impostors.h"
#include "harness/backends/node/checks/repair_checks.h"
#include "harness/backends/node/events.h"
#include "harness/backends/node/host.h"
#include "invariants/milestones.h"
#include "raft/base/error.h"

namespace harness::node_sim {

using invariants::Milestone;

// NOLINTNEXTLINE(readability-function-size): one case for each fault.
bool NodeHost::Inject(const Action& action) {
  const std::optional<NodeFault> injected = NodeFaultOf(action.option);
  if (!injected || (run_.has_volatile_logs() && !SparesVolatileLog(*injected)))
    return false;
  const uint64_t ticks = node_fault::kTicks(action);
  const uint64_t operation = node_fault::kOperation(action);
  const auto arm = [&](DiskFault::Kind kind, std::string_view what) {
    disk_.faults().Arm({.kind = kind, .nth = operation});
    power_cut_ = life_->watcher.now() % NodeDisk::kPowerCuts;
    run_.events.Note("{} {} from now.", what, operation);
    return true;
  };
  const auto set = [&](bool& fault, std::string_view what) {
    if (std::exchange(fault, true)) return false;
    run_.events.Note("The next {}.", what);
    return true;
  };
  Process* const peer = PeerProcess(node_fault::kPeer(action));
  switch (*injected) {
    case NodeFault::kDiskError:
      return arm(DiskFault::Kind::kError, "An error awaits file operation");
    case NodeFault::kSyncError:
      return arm(DiskFault::Kind::kSyncError, "An error awaits fsync");
    case NodeFault::kSnapshotDiskError:
      return arm(DiskFault::Kind::kSnapshotError,
                 "An error awaits the snapshot worker's file operation");
    case NodeFault::kPowerCut:
      return arm(DiskFault::Kind::kPowerCut,
                 "The power will fail before changing file operation");
    case NodeFault::kFileError:
      disk_.faults().Aim(node_fault::kFileCalls[node_fault::kCall(action)],
                         node_fault::kNthCall(action));
      run_.events.Note("An error awaits {} number {} from now.",
                       node_fault::kFileCallNames[node_fault::kCall(action)],
                       node_fault::kNthCall(action));
      return true;
    case NodeFault::kFileFault:
      return AimAtSite(action);
    case NodeFault::kSnapshotError:
      return set(machine_faults_.snapshot_fails, "snapshot will fail");
    case NodeFault::kApplyError:
      return set(machine_faults_.apply_fails, "Apply will return an error");
    case NodeFault::kRestoreError:
      return set(machine_faults_.restore_fails, "Restore will return an error");
    case NodeFault::kException:
      return set(machine_faults_.throws,
                 "call of the state machine will throw");
    case NodeFault::kStop:
      run_.events.Note("The application calls Stop on node {}.", id_);
      Exit();
      return true;
    case NodeFault::kPause:
      life_->paused = true;
      return Stall(kWorkers, ticks);
    case NodeFault::kSlowApply:
      return Stall(std::array{WorkerId::kApply}, ticks);
    case NodeFault::kSlowAppend:
      return Stall(std::array{WorkerId::kAppend}, ticks);
    case NodeFault::kSlowSnapshots:
      return Stall(std::array{WorkerId::kSnapshot, WorkerId::kRead}, ticks);
    case NodeFault::kWipedCopy:
      return peer != nullptr && TestWipedMember(run_, id_, *peer);
    case NodeFault::kOlderCopy:
      return TestOlderCopy(node_fault::kSevenths(action));
    case NodeFault::kForeignMember:
      return peer != nullptr &&
             TestForeignMember(run_, id_, *peer,
                               node_fault::kDiffersIn(action) == 0);
    case NodeFault::kMissingSnapshot:
      return disk_.HideSnapshot();
    case NodeFault::kUnreadableSnapshot:
      return disk_.BreakSnapshot(/*one_byte=*/node_fault::kPart(action) == 1);
    case NodeFault::kRottedSnapshot:
      return disk_.RotSnapshot(node_fault::kBit(action));
    case NodeFault::kUnreadableSegment:
      return disk_.BreakSegment(node_fault::kSegment(action));
    case NodeFault::kDamagedChunk:
      run_.events.Note("The next chunk for node {} will be damaged.", id_);
      life_->chunk_damage = node_fault::kBit(action);
      return true;
    case NodeFault::kSlowReads:
      return Stall(std::array{WorkerId::kRead}, ticks);
    case NodeFault::kFalseLoss:
      return set(life_->reports_false_loss, "arrival will be reported as lost");
    case NodeFault::kFlippedBit:
    case NodeFault::kZeroedRange:
    case NodeFault::kCutFile:
    case NodeFault::kMissingFile:
    case NodeFault::kTwoDamagedFiles:
      return Damage(*injected, node_fault::kFile(action));
  }
  return false;
}

bool NodeHost::RestartVolatileCopy() {
  Process* const peer = PeerProcess(1);
  return life_ != nullptr && peer != nullptr &&
         TestWipedMember(run_, id_, *peer);
}

bool NodeHost::AimAtSite(const Action& action) {
  const auto effect = static_cast<FileEffect>(node_fault::kEffect(action));
  const uint64_t site = action.key % kFileSites;
  disk_.faults().sites().Aim(site, node_fault::kNthAtSite(action), effect);
  if (effect == FileEffect::kPowerCut)
    power_cut_ = (life_->watcher.now() + site) % NodeDisk::kPowerCuts;
  return true;
}

// After a power cut, the loss of the last second's records need not be
// detected.
bool NodeHost::Damage(NodeFault fault, uint64_t file) {
  if (!SurvivesDamage(run_.settings, run_.workload)) return false;
  Crash(NodeDisk::kPowerCuts);
  damage_.Inject(fault, file);
  return true;
}

bool NodeHost::TestOlderCopy(uint64_t sevenths) {
  if (run_.workload.open != nullptr && run_.workload.open_log == nullptr) {
    const size_t position = life_->machine.position() * sevenths / 7;
    return TestOlderState(run_, id_, disk_.Backup(), position);
  }
  return backup_ && last_heartbeat_ &&
         TestRolledBackMember(run_, id_, *backup_,
                              run_.packets[*last_heartbeat_]);
}

// Returns the process of another node that is up, or null.
Process* NodeHost::PeerProcess(raft::NodeId first) const {
  for (size_t i = 0; i < hosts_.size(); ++i) {
    const NodeHost& host = *hosts_[(first - 1 + i) % hosts_.size()];
    if (&host != this && host.life_ != nullptr) {
      return host.life_->process.get();
    }
  }
  return nullptr;
}

bool NodeHost::Stall(std::span<const WorkerId> workers, uint64_t ticks) {
  for (const WorkerId worker : workers) {
    life_->stalls[static_cast<size_t>(worker)] = ticks;
  }
  if (workers.size() == kWorkers.size()) {
    run_.events.Note("Node {} is paused for {} ticks.", id_, ticks);
  } else {
    run_.events.Note("The thread {} of node {} stalls for {} ticks.",
                     NameOf(workers.front()), id_, ticks);
  }
  return true;
}

// A node that a fault will stop must stop now, so that it is restarted.
void NodeHost::Heal() {
  run_.healed = true;
  machine_faults_ = {};
  disk_.Heal();
  disk_.faults().ClearAim();
  disk_.faults().sites().Clear();
  if (life_ == nullptr) return;
  life_->stalls = {};
  life_->paused = false;
  life_->chunk_damage.reset();
  life_->reports_false_loss = false;
  if (life_->machine.failed() || disk_.damage().may_stop) {
    Drain(WorkerId::kSnapshot);
  }
  if (WithRaisedLimits(run_.settings) && life_->process->failures().empty()) {
    run_.events.Note("Node {} is stopped to raise its limits in bytes.", id_);
    Exit();
  }
}

// `loaded` is the index of the snapshot that the node has started from, and
// `newest` that of the newest snapshot file that it found.
void NodeHost::CountRestart(raft::Index loaded, raft::Index newest) {
  Events& events = run_.events;
  chunks_.Restarted(loaded);
  if (loaded > 0) events.Reach(Milestone::kRestartedFromSnapshot);
  if (loaded < newest) events.Reach(Milestone::kOlderSnapshotServed);
  if (life_->process->from_checkpoint()) {
    events.Reach(Milestone::kRestartedFromCheckpoint);
  }
  if (life_->process->cut_tail()) events.Reach(Milestone::kTailCut);
  if (std::exchange(killed_, false)) events.Reach(Milestone::kKillSurvived);
}

void NodeHost::Drain(std::optional<WorkerId> skipped) {
  life_->stalls = {};
  life_->process->Drain([this](WorkerId worker) { Run(worker); }, skipped);
}

void NodeHost::Inspect() {
  if (const std::string note = disk_.TakeNote(); !note.empty()) {
    run_.events.Note("{}", note);
  }
  for (const Milestone goal : disk_.TakeGoals()) run_.events.Reach(goal);
  for (const std::string& path : disk_.TakeRemoved()) {
    run_.events.Note("{}Node {} removes {}.", kRemovedFilePrefix, id_, path);
  }
  if (life_ == nullptr) return;
  Life& life = *life_;
  const Process& process = *life.process;
  ExpectNoException();
  Flush();
  if (run_.events.violated()) return;
  if (disk_.damage().power_is_off) {
    run_.events.Reach(Milestone::kCrashed);
    Crash(power_cut_);
    return;
  }
  if (!process.failures().empty()) return InspectFailure();
  if (std::exchange(life.stepped, false)) {
    if (process.node().GetGlance().stopped) {
      run_.events.Violate(kFailuresStopTheNode, "unreported",
                          "node {} has stopped without calling on_failure",
                          id_);
      return;
    }
    life.snapshots.CheckRound(life.applied, life.probe.loaded());
    life.results.CheckReportedLeader();
    const raft::Driver& driver = life.probe.driver();
    const raft::Index applied = driver.node().core().log().applied();
    if (std::exchange(life.applied, applied) != applied) {
      run_.log_checks.CheckIds(process, applied);
    }
  }
  ReportShipments(raft::kNone);
  life.bounds.CheckQueues();
  if (process.IsIdle()) InspectIdle();
}

void NodeHost::InspectIdle() {
  Life& life = *life_;
  if (life.machine.failed() || disk_.damage().must_stop) {
    run_.events.Violate(kFailuresStopTheNode, "keeps_running",
                        "node {} keeps running after its {} has failed", id_,
                        life.machine.failed() ? "state machine" : "disk");
  }
  if (const std::string& error = disk_.damage().fatal_error; !error.empty()) {
    run_.events.Violate(kFailuresStopTheNode, "ignores_error",
                        "node {} keeps running after an I/O error in {}", id_,
                        error);
  }
  life.probe.CheckIdle();
  life.calls.CheckIdle();
  life.snapshot_outcomes.CheckIdle();
  life.bounds.CheckIdle();
  life.facts.NoteIdle();
  if (!disk_.is_limited())
    NoteVotersAreStored(run_.member(id_), id_, life.probe.driver());
  if (disk_.faults().has_unreadable_file()) {
    life.failed_reads.CheckIdle(disk_.TakeFailedRead(), run_.member(id_).View(),
                                life.snapshots.snapshot());
  }
}

// The calls end before `on_failure` runs, so a halted core counts too.
// InspectFailure then demands a fault for it.
bool NodeHost::MayHaveStopped() const {
  const raft::Driver& driver = life_->probe.driver();
  return life_->is_stopping || life_->machine.failed() ||
         disk_.damage().may_stop || disk_.damage().power_is_off ||
         driver.halted() || driver.node().failure() != nullptr ||
         !life_->process->failures().empty();
}

// A workload's log may report a disk fault by throwing.
bool NodeHost::OwnLogMayThrow() {
  const DiskDamage& damage = disk_.damage();
  return damage.own_log ||
         (damage.power_is_off && run_.workload.open_log != nullptr);
}

void NodeHost::ExpectNoException() {
  const std::string text = life_->process->executor().TakeException();
  if (OwnLogMayThrow()) return;
  if (!text.empty() && !text.ends_with(kInjected)) run_.events.Panic(id_, text);
}

// The failed node gets the chance to do more, and then its process exits.
void NodeHost::InspectFailure() {
  Life& life = *life_;
  const Process& process = *life.process;
  const std::string reason(process.failures().front().Text());
  if (!life.machine.failed() && !disk_.damage().may_stop) {
    run_.events.Panic(id_, "it stops without a fault: " + reason);
    return;
  }
  run_.events.Note("Node {} stops and reports: {}.", id_, reason);
  if (!life.machine.failed()) {
    run_.events.Reach(Milestone::kDiskFailed);
    if (disk_.damage().full) run_.events.Reach(Milestone::kDiskFull);
  }
  Drain();
  life.calls.ExpectAllEnded();
  Tick(1);
  Drain();
  if (process.failures().size() > 1) {
    run_.events.Violate(kFailuresStopTheNode, "reported_twice",
                        "node {} calls on_failure twice", id_);
  }
  Exit();
}

void NodeHost::Exit() {
  Life& life = *life_;
  Process& process = *life.process;
  life.is_stopping = true;
  const raft::Result<void> stopped = process.node().Stop();
  life.calls.ExpectAllEnded();
  life.calls.Disconnect();
  // The member is still read after Exit has destroyed the node's driver.
  run_.member(id_).Freeze();
  (void)process.Exit();
  ExpectNoException();
  Flush();
  const DiskDamage damage = disk_.damage();
  const bool is_sound = !damage.any();
  if (is_sound && !stopped) {
    run_.events.Panic(id_,
                      fmt::format("Stop fails: {}", stopped.error().Text()));
  } else if (damage.must_stop && stopped) {
    run_.events.Violate(kFailuresStopTheNode, "stop_succeeds",
                        "Stop succeeds on node {} although a write has failed",
                        id_);
  } else if (!damage.power_is_off && !disk_.open_files().empty()) {
    run_.events.Violate(kResourcesAreBounded, "open_after_stop",
                        "node {} has {} open files after it was destroyed", id_,
                        disk_.open_files().size());
  }
  Crash(damage.power_is_off ? std::optional(power_cut_) : std::nullopt);
}

void NodeHost::Crash(std::optional<uint64_t> power_cut) {
  // After a failed fsync, reads show data that no later fsync makes durable.
  // Few stores survive that, so the cache is dropped for a workload's files.
  if (!power_cut && (disk_.damage().own_log || disk_.damage().state)) {
    power_cut = power_cut_;
  }
  NodeMember& member = run_.member(id_);
  bool loses = life_ != nullptr &&
               member.disk().durable_index() < member.disk().seen().LastIndex();
  chunks_.WentDown(member, power_cut.has_value());
  member.GoDown();
  member.mutable_disk().Stop();
  files_.Kill([this] { life_.reset(); });
  unsynced_ = !power_cut.has_value();
  if (power_cut) {
    killed_ = false;
    loses |= disk_.CutPower(*power_cut);
  }
  if (loses) run_.events.Reach(Milestone::kUnsyncedLost);
}

}  // namespace harness::node_sim

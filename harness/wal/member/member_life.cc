#include "harness/wal/member/member_life.h"

#include <fmt/ranges.h>

#include <array>
#include <cstddef>
#include <memory>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"

namespace harness::member {
namespace {

constexpr std::array<uint64_t, 4> kCommandBytes = {0, 40, 600, 3000};
constexpr std::array<std::optional<uint64_t>, 6> kFreeBytes = {
    std::nullopt, std::nullopt, 0, 100, 5000, 30'000};

// Stored inputs select from these two tables, so no row may move. A kind that
// is a multiple of 16 arms a fault, and the kind 1 fills the disk.
constexpr size_t kKinds = 32;

enum class NodeStep : uint8_t {
  kProposeAndRun,
  kPropose,
  kStop,
  kKill,
  kPowerCut,
  kDamage,
  kChange,
  kTakeSnapshot,
  kInvalidCalls,
  kBackUp,
  kSecondProgram,
  kOneRound,
  kTick,
};

NodeStep NodeStepOf(uint8_t kind) {
  using enum NodeStep;
  constexpr std::array<NodeStep, kKinds> kSteps = {
      kTick,         kTick,         kStop,     kKill,          kPowerCut,
      kDamage,       kDamage,       kChange,   kChange,        kTakeSnapshot,
      kTakeSnapshot, kInvalidCalls, kBackUp,   kSecondProgram, kOneRound,
      kOneRound,     kTick,         kOneRound, kOneRound,      kTick,
      kTick,         kTick,         kPropose,  kPropose,       kPropose};
  return kSteps[kind % kKinds];  // The rest are kProposeAndRun.
}

enum class OperatorStep : uint8_t {
  kStart,
  kForce,
  kForceInNewDirectory,
  kRestore,
  kWrongRestores,
  kMisuse,
  kTakeOverVoter,
};

OperatorStep OperatorStepOf(uint8_t kind) {
  using enum OperatorStep;
  constexpr std::array<OperatorStep, kKinds> kSteps = {kStart,
                                                       kStart,
                                                       kForce,
                                                       kForce,
                                                       kForce,
                                                       kForce,
                                                       kForceInNewDirectory,
                                                       kRestore,
                                                       kRestore,
                                                       kWrongRestores,
                                                       kMisuse,
                                                       kTakeOverVoter,
                                                       kTakeOverVoter};
  return kSteps[kind % kKinds];  // The rest are kStart.
}

}  // namespace

MemberLife::MemberLife(uint64_t seed)
    : member_{.setup = DrawMemberSetup(Random(seed))} {
  host_.random() = Random(~seed);
  MemberSetup& setup = member_.setup;
  host_.Note(
      "segment_bytes={} preallocate={} snapshots_kept={} reserve_bytes={} "
      "snapshot_every={} log_kept={} identity={} old_changes={} on_disk={}",
      setup.disk.log.segment_bytes, setup.disk.log.preallocate,
      setup.disk.snapshots_kept, setup.disk.reserve_bytes.value_or(0),
      setup.node.snapshot_every, setup.node.log_kept,
      std::to_underlying(setup.node.identity), setup.node.old_changes,
      setup.form.on_disk);
  setup.disk = host_.NewHome(setup.disk);
}

void MemberLife::Step(uint8_t kind, uint8_t parameter, uint64_t seed) {
  host_.random() = Random(seed);
  if (kind % 16 == 0) {
    host_.Arm(parameter);
  } else if (kind % kKinds == 1) {
    host_.Fill(kFreeBytes[parameter % kFreeBytes.size()]);
  } else if (running_) {
    Work(kind, parameter);
  } else {
    Operate(kind, parameter);
  }
  if (running_ && !running_->Inspect())
    End(static_cast<Ending>(host_.random().Below(3)));
}

void MemberLife::Work(uint8_t kind, uint8_t parameter) {
  RunningMember& node = *running_;
  const uint64_t bytes = kCommandBytes[parameter % kCommandBytes.size()];
  switch (NodeStepOf(kind)) {
    case NodeStep::kProposeAndRun:
      node.Propose(bytes);
      return node.Drain();
    case NodeStep::kPropose:
      return node.Propose(bytes);
    case NodeStep::kStop:
      return End(Ending::kStop);
    case NodeStep::kKill:
      return End(Ending::kKill);
    case NodeStep::kPowerCut:
      return End(Ending::kPowerCut);
    case NodeStep::kDamage:
      return Damage();
    case NodeStep::kChange:
      return node.Change();
    case NodeStep::kTakeSnapshot:
      return node.TakeSnapshot();
    case NodeStep::kInvalidCalls:
      return node.MakeInvalidCalls();
    case NodeStep::kBackUp:
      if (auto backup = node.WriteBackup()) backup_ = std::move(backup);
      return;
    case NodeStep::kSecondProgram:
      if (node.IsHealthy() && !host_.is_armed()) recoveries_.UseWhileRunning();
      return;
    case NodeStep::kOneRound:
      return node.RunOneWorker();
    case NodeStep::kTick:
      return node.Tick();
  }
}

// A step that is impossible starts the member instead, or forces it.
void MemberLife::Operate(uint8_t kind, uint8_t parameter) {
  using enum OperatorStep;
  const OperatorStep step = OperatorStepOf(kind);
  const bool has_log = directories_.has_log;
  const bool is_own = has_log && !has_peers();
  const uint8_t fault = parameter % 4 == 0 ? 0 : parameter;
  if (step == kForceInNewDirectory && has_log) {
    if (recoveries_.ForceInNewDirectory(fault)) NoteNewCluster(false);
  } else if (step == kRestore && backup_) {
    recoveries_.Restore(*backup_, fault);
    NoteNewCluster(false);
  } else if (step == kWrongRestores && backup_) {
    recoveries_.RestoreDamaged(*backup_);
    if (is_own) recoveries_.RestoreOverMember(*backup_);
  } else if (step == kMisuse && is_own && !directories_.may_be_forced) {
    Misuse();
  } else if (step == kTakeOverVoter) {
    member_.harm = TakeDiskOfDamagedVoter(host_, member_.setup);
    member_.machine = TextMachine(member_.setup.form);
    directories_ = {.has_log = true, .is_damaged = true, .is_clean = false};
    ids_.reset();
    term_ = 0;
  } else if ((step == kForce && has_log) || has_peers()) {
    Force();
  } else {
    Start();
  }
}

void MemberLife::Misuse() {
  if (!directories_.is_damaged || member_.harm) recoveries_.RepairSoleVoter();
  if (directories_.is_damaged) return;
  recoveries_.UseAsOtherMember();
  recoveries_.ReplayOffline();
  if (!directories_.is_new_cluster) recoveries_.StartWithOtherState();
}

void MemberLife::Start() {
  const raft::durable::DiskOptions& disk = member_.setup.disk;
  const bool is_marked = IsMarked(host_, disk);
  const Listing before = host_.List(HomeOf(disk));
  running_ = std::make_unique<RunningMember>(host_, member_.setup,
                                             member_.machine, member_.model);
  const raft::Result<void> started = running_->Start();
  host_.Note("Start: {}", TextOf(started));
  RAFT_CHECK(!is_marked || !running_->process().has_opened_log(),
             "the log of an unfinished force opens");
  if (started && !host_.disk().damage().power_is_off) return CheckStart();
  if (!started && !host_.HasFailed())
    CheckRefusedStart(started.error(), before);
  RAFT_CHECK(started || !directories_.has_reserve || host_.HasInjected(),
             "a member with a reserve does not start on a full disk: {}",
             TextOf(started));
  End(host_.random().Below(2) == 0 ? Ending::kKill : Ending::kPowerCut);
}

void MemberLife::CheckRefusedStart(const raft::Error& error,
                                   const Listing& before) {
  const raft::durable::DiskOptions& disk = member_.setup.disk;
  RAFT_CHECK(
      IsMarked(host_, disk) || (member_.harm && member_.harm->may_refuse_start),
      "a start is refused without a cause: {}", error.Text());
  RAFT_CHECK(error.code == raft::ErrorCode::kBadBytes ||
                 error.code == raft::ErrorCode::kBadState,
             "damage is reported with the wrong code: {}", error.Text());
  if (running_->process().has_opened_log()) return;
  RAFT_CHECK(host_.List(HomeOf(disk)) == before,
             "a refused log changes a file");
  RAFT_CHECK(host_.disk().open_files().empty(),
             "a refused log leaves a file open");
}

void MemberLife::CheckStart() {
  const node_sim::Process& process = running_->process();
  Directories& known = directories_;
  RAFT_CHECK(!known.is_clean || !running_->IsHealthy() ||
                 (process.warnings().empty() && !process.cut_tail()),
             "a start warns of a log that had no fault: {}",
             process.warnings());
  const std::string& state = member_.machine.text();
  if (known.may_be_forced && member_.harm &&
      member_.harm->Allows(state, member_.model)) {
    member_.model.Replace(state);
  }
  const std::string wrong = member_.model.WhyNot(state);
  RAFT_CHECK(wrong.empty(), "the state after a start is wrong: {}", wrong);
  member_.model.Confirm(state);
  const raft::Term term = process.node().GetGlance().term;
  RAFT_CHECK(term > term_, "the member leads term {} after term {}", term,
             term_);
  term_ = term;
  CheckIds();
  member_.harm.reset();
  known.has_log = true;
  known.may_be_forced = known.is_new_cluster = known.has_reserve = false;
}

void MemberLife::CheckIds() {
  const raft::IdentityStatus ids = running_->process().node().GetIdentity();
  const std::optional<raft::IdentityStatus> before = std::exchange(ids_, ids);
  const bool is_new = directories_.is_new_cluster;
  if (!before || !ids.enabled || (directories_.may_be_forced && !is_new) ||
      (member_.harm && member_.harm->hits_identity)) {
    return;
  }
  RAFT_CHECK((ids.directory != before->directory) == is_new,
             "the directory id must change with the cluster, and only then");
  const bool derives =
      member_.setup.node.identity == raft::IdentityMode::kDerivedClusterId;
  RAFT_CHECK(
      (ids.cluster != before->cluster) == (is_new && derives) ||
          (is_new && derives && backup_),
      "a derived cluster id must change with the cluster, and only then");
}

void MemberLife::End(Ending ending) {
  const MemberSetup& setup = member_.setup;
  if (ending == Ending::kStop) running_->Stop();
  if (ending == Ending::kKill) host_.Note("kill -9");
  const bool is_healthy = running_->IsHealthy();
  directories_.is_clean &= is_healthy && ending != Ending::kPowerCut;
  running_.reset();
  host_.EndProgram(ending == Ending::kPowerCut);
  // The reserve is not synced. On the simulated disk a sparse segment takes all
  // its length.
  const std::string reserve = raft::durable::Join(setup.disk.snapshot_directory,
                                                  raft::durable::kReserveFile);
  directories_.has_reserve = is_healthy && ending != Ending::kPowerCut &&
                             host_.SizeOf(reserve) && !member_.harm &&
                             !IsMarked(host_, setup.disk) &&
                             !setup.disk.log.preallocate;
  member_.machine.End(ending == Ending::kPowerCut &&
                      host_.random().Below(2) == 0);
}

// Damage to a second file, or to what a crash has left, is outside the fault
// model of a start.
void MemberLife::Damage() {
  running_->Tick();
  if (directories_.is_damaged || !running_->IsHealthy() || host_.is_armed())
    return;
  const std::string state = member_.machine.text();
  const std::string wrong = member_.model.WhyNot(state);
  RAFT_CHECK(wrong.empty(), "the state of an idle member is wrong: {}", wrong);
  End(Ending::kStop);
  member_.model.Confirm(state);
  member_.harm = DamageOneFile(host_, member_.setup, member_.model,
                               directories_.is_linear);
  directories_.is_damaged = true;
  directories_.is_clean = directories_.has_reserve = false;
  term_ = 0;  // It may be lost.
}

void MemberLife::Force() {
  const Recovery recovery = recoveries_.Force();
  directories_.has_reserve = false;
  if (recovery == Recovery::kDone) return NoteNewCluster(true);
  directories_.is_lost = recovery == Recovery::kRefused;
  if (directories_.is_lost) return;
  directories_.may_be_forced = true;
  directories_.is_linear = directories_.is_clean = false;
}

void MemberLife::NoteNewCluster(bool in_place) {
  directories_ = {.has_log = true,
                  .is_linear = !in_place,
                  .is_damaged = in_place && directories_.is_damaged,
                  .is_clean = !in_place && directories_.is_clean,
                  .is_new_cluster = true};
  if (!in_place) term_ = 0;
}

void MemberLife::Finish() {
  if (running_) End(static_cast<Ending>(host_.random().Below(3)));
  host_.EndProgram(/*cuts_power=*/false);
  host_.Fill(std::nullopt);
  if (!has_peers()) Start();
  if (!running_) Force();
  if (!running_ && directories_.is_lost) return;
  if (!running_) Start();
  RAFT_CHECK(running_ != nullptr, "the member does not start after a force");
  running_->Propose(0);
  running_->Tick();
  End(Ending::kStop);
}

}  // namespace harness::member

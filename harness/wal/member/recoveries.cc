#include "harness/wal/member/recoveries.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "harness/wal/damaged_member.h"
#include "raft/base/check.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace harness::member {
namespace {

using raft::ErrorCode;
using raft::LoadedState;
using raft::Result;
using raft::durable::DiskOptions;

constexpr std::string_view kBackupFile = "backup";

Result<void> OpenLog(node_sim::NodeDisk& disk, const DiskOptions& options) {
  node_sim::SimExecutor executor(0);
  const auto log = raft::DiskLog::Open(
      options, [&] { return disk.Mount(executor); }, {}, executor);
  if (!log) return std::unexpected(log.error());
  return {};
}

}  // namespace

bool IsMarked(const MemberHost& host, const DiskOptions& disk) {
  const auto has = [&](std::string_view marker) {
    return host.SizeOf(raft::durable::Join(disk.snapshot_directory, marker))
        .has_value();
  };
  return has(raft::durable::kForceMarker) || has(raft::durable::kRestoreMarker);
}

raft::NewCluster Recoveries::ClusterIn(const DiskOptions& disk) {
  const raft::NodeOptions& node = member_.setup.node;
  return {
      .disk = disk,
      .members = node.founders,
      .identity = node.old_changes ? raft::IdentityMode::kOff : node.identity,
      .random = host_.NewNumber(),
      .reset_members = [this] { ++resets_; }};
}

TextMachine Recoveries::MachineForForce() const {
  return member_.setup.form.on_disk ? member_.machine
                                    : TextMachine(member_.setup.form);
}

void Recoveries::StoreBackup(const std::string& bytes) {
  host_.EditFiles([&](SimFileSystem& files) {
    raft::durable::ReplaceFile(files, kBackupFile, bytes).value();
  });
}

template <typename T>
bool Recoveries::End(std::string_view name, const Result<T>& result) {
  host_.Note("{}: {}", name, TextOf(result));
  const std::string& ignored = host_.disk().damage().fatal_error;
  RAFT_CHECK(!result || ignored.empty(), "{} ignores an error in {}", name,
             ignored);
  RAFT_CHECK(host_.disk().open_files().empty(), "{} leaves a file open", name);
  const bool had_fault = host_.HasFailed();
  host_.EndProgram(/*cuts_power=*/host_.random().Below(2) == 0);
  return had_fault;
}

// It works on a copy of the disk, which has no faults.
template <typename Program>
void Recoveries::ExpectRefusal(std::string_view name, const Program& program) {
  MemberHost copy;
  copy.disk().Replace(host_.disk().Backup());
  const Listing before = copy.List(".");
  const auto result = program(copy);
  host_.Note("{}: {}", name, TextOf(result));
  RAFT_CHECK(!result, "{} succeeds", name);
  RAFT_CHECK(copy.List(".") == before, "{} changes a file", name);
  RAFT_CHECK(copy.disk().open_files().empty(), "{} leaves a file open", name);
}

void Recoveries::CheckForced(const LoadedState& loaded,
                             const TextMachine& machine) {
  const WriteModel& model = member_.model;
  const std::string& state = machine.text();
  host_.Note("it keeps {} bytes up to index {}, and leaves out {}",
             state.size(), loaded.last.index, loaded.left_out);
  RAFT_CHECK(loaded.last.index >= machine.index() &&
                 loaded.commit <= loaded.last.index,
             "a force reports index {} and commit index {} for the state at {}",
             loaded.last.index, loaded.commit, machine.index());
  if (member_.harm) {
    RAFT_CHECK(member_.harm->Allows(state, model) &&
                   state.starts_with(member_.machine.text()),
               "a force keeps {} bytes, which is not all that is recoverable",
               state.size());
    return;
  }
  const std::string wrong = model.WhyNot(state);
  RAFT_CHECK(wrong.empty(), "the state after a force is wrong: {}", wrong);
}

void Recoveries::CheckRefusedForce(const raft::Error& error) const {
  RAFT_CHECK(member_.harm && member_.harm->may_refuse_force &&
                 error.code == ErrorCode::kBadState,
             "a force is refused without a cause: {}", error.Text());
}

// The recovery has flushed a state on disk.
void Recoveries::Adopt(const TextMachine& machine) {
  RAFT_CHECK(std::exchange(resets_, 0) > 0, "reset_members was not called");
  member_.model.Replace(machine.text());
  member_.machine = machine;
  member_.machine.End(/*loses_unflushed=*/true);
  member_.harm.reset();
}

Recovery Recoveries::Force() {
  const DiskOptions& disk = member_.setup.disk;
  const Listing before = host_.List(HomeOf(disk));
  TextMachine machine = MachineForForce();
  resets_ = 0;
  const auto forced =
      raft::ForceNewCluster(*host_.Mount(), ClusterIn(disk), machine);
  const bool is_unchanged = host_.List(HomeOf(disk)) == before;
  const bool had_fault = End("ForceNewCluster", forced);
  if (!forced && had_fault) return Recovery::kInterrupted;
  if (!forced) {
    CheckRefusedForce(forced.error());
    RAFT_CHECK(is_unchanged, "a refused force changes a file");
    return Recovery::kRefused;
  }
  CheckForced(*forced, machine);
  RAFT_CHECK(!IsMarked(host_, disk), "a finished force leaves its marker");
  RAFT_CHECK(forced->left_out.empty() || !forced->set_aside.empty(),
             "a force leaves out data, and sets nothing aside");
  RAFT_CHECK(
      forced->set_aside.empty() || !host_.List(forced->set_aside).empty(),
      "a force has set nothing aside in {}", forced->set_aside);
  SimFileSystem files = host_.disk().Backup();
  RAFT_CHECK(
      !member_.harm || AreAllKept(member_.harm->unused, files, HomeOf(disk)),
      "a force deletes a file with unused data");
  Adopt(machine);
  return Recovery::kDone;
}

// A call that has failed at its last fsync may have finished, and the next is
// then refused. The operator removes such a directory.
template <typename Program>
Result<LoadedState> Recoveries::Repeat(std::string_view name,
                                       const DiskOptions& disk, uint8_t fault,
                                       const Program& program) {
  for (int attempt = 0;; ++attempt) {
    if (fault != 0 && attempt < 2)
      host_.Arm(attempt == 0 ? fault : host_.random().Below(256));
    resets_ = 0;
    Result<LoadedState> result = program();
    if (!End(name, result) || result) return result;
    host_.Fill(std::nullopt);
    SimFileSystem files = host_.disk().Backup();
    const bool is_finished = raft::HasMemberLog(files, disk).value();
    if (IsMarked(host_, disk)) {
      RAFT_CHECK(!is_finished, "an unfinished member counts as a member");
      ExpectRefusal("a start of an unfinished member", [&](MemberHost& copy) {
        return OpenLog(copy.disk(), disk);
      });
    } else if (is_finished) {
      RAFT_CHECK(raft::durable::DiskStorage::Verify(files, disk).has_value(),
                 "{} leaves a damaged member without a marker", name);
      host_.EditFiles([&](SimFileSystem& edited) {
        for (const auto& [path, bytes] : host_.List(HomeOf(disk)))
          edited.Remove(path).value();
      });
    }
  }
}

bool Recoveries::ForceInNewDirectory(uint8_t fault) {
  const DiskOptions source = member_.setup.disk;
  const raft::NewCluster cluster = ClusterIn(host_.NewHome(source));
  const Listing before = host_.List(HomeOf(source));
  TextMachine machine = MachineForForce();
  const auto forced = Repeat("ForceNewClusterFrom", cluster.disk, fault, [&] {
    machine = MachineForForce();
    return raft::ForceNewClusterFrom(*host_.Mount(), source, cluster, machine);
  });
  RAFT_CHECK(std::ranges::includes(before, host_.List(HomeOf(source))),
             "ForceNewClusterFrom changes its source");
  if (!forced) {
    CheckRefusedForce(forced.error());
    return false;
  }
  CheckForced(*forced, machine);
  member_.setup.disk = cluster.disk;
  Adopt(machine);
  return true;
}

void Recoveries::Restore(const Backup& backup, uint8_t fault) {
  StoreBackup(backup.bytes);
  const raft::NewCluster cluster = ClusterIn(host_.NewHome(member_.setup.disk));
  TextMachine machine(member_.setup.form);
  const auto restored = Repeat("RestoreBackup", cluster.disk, fault, [&] {
    machine = TextMachine(member_.setup.form);
    return raft::RestoreBackup(*host_.Mount(), kBackupFile, cluster, machine);
  });
  RAFT_CHECK(restored.has_value(), "a restore is refused: {}",
             TextOf(restored));
  RAFT_CHECK(machine.text() == backup.state && restored->last == backup.place &&
                 restored->commit == backup.place.index,
             "a restore loads {} bytes at index {}, and not {} at index {}",
             machine.text().size(), restored->last.index, backup.state.size(),
             backup.place.index);
  member_.setup.disk = cluster.disk;
  Adopt(machine);
}

void Recoveries::RestoreOverMember(const Backup& backup) {
  StoreBackup(backup.bytes);
  ExpectRefusal("a restore over a member", [&](MemberHost& copy) {
    TextMachine machine(member_.setup.form);
    return raft::RestoreBackup(*copy.Mount(), kBackupFile,
                               ClusterIn(member_.setup.disk), machine);
  });
}

void Recoveries::RestoreDamaged(const Backup& backup) {
  std::string bytes = backup.bytes;
  const size_t at = host_.random().Below(bytes.size());
  if (host_.random().Below(2) == 0) {
    bytes.resize(at);
  } else {
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << host_.random().Below(8)));
  }
  StoreBackup(bytes);
  DiskOptions disk = member_.setup.disk;
  disk.log_directory = "log";
  disk.snapshot_directory = "snap";
  ExpectRefusal("a restore of a damaged backup", [&](MemberHost& copy) {
    TextMachine machine(member_.setup.form);
    auto restored = raft::RestoreBackup(*copy.Mount(), kBackupFile,
                                        ClusterIn(disk), machine);
    RAFT_CHECK(machine.index() == 0, "the state machine gets a damaged backup");
    return restored;
  });
}

// No leader could refill it.
void Recoveries::RepairSoleVoter() {
  ExpectRefusal("a repair of the only voter", [&](MemberHost& copy) {
    const auto repair = raft::RepairMember(*copy.Mount(), member_.setup.disk,
                                           kId, host_.NewNumber());
    RAFT_CHECK(repair || member_.harm, "a sound member needs a repair: {}",
               TextOf(repair));
    return repair && repair->set_aside.empty()
               ? raft::Fail(ErrorCode::kBadState, "it finds no damage")
               : repair;
  });
}

void Recoveries::UseAsOtherMember() {
  DiskOptions other = member_.setup.disk;
  other.metadata = "member 2";
  ExpectRefusal("a start as another member",
                [&](MemberHost& copy) { return OpenLog(copy.disk(), other); });
  ExpectRefusal("a force as another member", [&](MemberHost& copy) {
    TextMachine machine = MachineForForce();
    return raft::ForceNewCluster(*copy.Mount(), ClusterIn(other), machine);
  });
}

void Recoveries::ReplayOffline() {
  const DiskOptions& disk = member_.setup.disk;
  SimFileSystem files = host_.disk().Backup();
  const auto opened = raft::durable::DiskStorage::Open(files, disk);
  RAFT_CHECK(opened.has_value(), "a sound log does not open: {}",
             TextOf(opened));
  TextMachine machine = MachineForForce();
  const auto loaded = raft::ReplayLog(files, opened->storage,
                                      disk.snapshot_directory, kId, machine);
  host_.Note("ReplayLog: {}", TextOf(loaded));
  RAFT_CHECK(loaded && loaded->last.index == opened->storage.LastIndex() &&
                 loaded->commit == opened->storage.hard_state().commit,
             "a replay does not end where the log does: {}", TextOf(loaded));
  const std::string wrong = member_.model.WhyNot(machine.text());
  RAFT_CHECK(wrong.empty(), "the state after a replay is wrong: {}", wrong);
}

// A state of the other kind, or one that is ahead of the log.
void Recoveries::StartWithOtherState() {
  const MemberSetup& setup = member_.setup;
  const bool is_ahead = !setup.form.on_disk || host_.random().Below(2) == 0;
  TextMachine machine({.on_disk = is_ahead});
  if (is_ahead) machine.Restore({.index = raft::kMaxIndex / 2}).value();
  node_sim::NodeDisk copy(host_.disk().Backup());
  node_sim::Process process(copy, host_.NewNumber(), kTransportCluster);
  const Result<void> started = process.Launch(setup.node, setup.disk, machine);
  host_.Note("a start with another state: {}", TextOf(started));
  RAFT_CHECK(!started && started.error().code == ErrorCode::kBadState,
             "a start with another state is not refused: {}", TextOf(started));
}

void Recoveries::UseWhileRunning() {
  const DiskOptions& disk = member_.setup.disk;
  const Listing before = host_.List(HomeOf(disk));
  const size_t open_files = host_.disk().open_files().size();
  TextMachine machine = MachineForForce();
  const auto forced =
      raft::ForceNewCluster(*host_.Mount(), ClusterIn(disk), machine);
  const Result<void> opened = OpenLog(host_.disk(), disk);
  host_.Note("beside the node, a force: {}; a start: {}", TextOf(forced),
             TextOf(opened));
  RAFT_CHECK(!forced && !opened, "a second program uses a running node's log");
  RAFT_CHECK(host_.List(HomeOf(disk)) == before &&
                 host_.disk().open_files().size() == open_files,
             "a refused second program changes a file, or leaves one open");
}

}  // namespace harness::member

#include "raft/cluster/node/recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/save_picture.h"
#include "raft/durable/disk_storage/disk_write.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/reserve/reserve_file_system.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace raft {
namespace {

using durable::DiskOptions;
using durable::DiskStorage;
using durable::FileSystem;
using durable::InOrder;
using durable::PathKind;

// A member whose log ends in term 1 counts as unused, and stops when a member
// of the old cluster knows its address by another directory.
constexpr Term kRestoredTermMin = 2;

Result<bool> IsMarked(FileSystem& files, const DiskOptions& disk,
                      std::string_view marker) {
  const auto kind = files.Kind(durable::Join(disk.snapshot_directory, marker));
  if (!kind) return std::unexpected(kind.error());
  return *kind != PathKind::kNothing;
}

// Runs `work` while the file `marker` exists durably and is locked. Removing
// the marker commits the work. Another process may finish the same work before
// the lock is taken, so `may_begin` is checked under the lock.
template <typename Check, typename Work>
Result<void> Marked(FileSystem& files, const DiskOptions& disk,
                    std::string_view marker, const Check& may_begin,
                    const Work& work) {
  const std::string& directory = disk.snapshot_directory;
  const std::string path = durable::Join(directory, marker);
  const Result<bool> resumes = IsMarked(files, disk, marker);
  if (!resumes) return std::unexpected(resumes.error());
  const Result<durable::FileHandle> file = files.Open(
      path, *resumes ? durable::OpenMode::kWrite : durable::OpenMode::kCreate);
  if (!file) return std::unexpected(file.error());
  const auto sync = [&] { return files.SyncDirectory(directory); };
  const auto unmark = [&] {
    return InOrder([&] { return files.Remove(path); }, sync);
  };
  const auto check = [&]() -> Result<void> {
    const Result<bool> marked = IsMarked(files, disk, marker);
    if (!marked) return std::unexpected(marked.error());
    if (!*marked) {
      return Fail(
          ErrorCode::kBadState,
          fmt::format("another process has just created a cluster in {}",
                      directory));
    }
    Result<void> allowed = *resumes ? Result<void>() : may_begin();
    if (!allowed) (void)unmark();
    return allowed;
  };
  Result<void> done =
      InOrder([&] { return files.Lock(*file); }, check, sync, work, unmark);
  files.Close(*file);
  return done;
}

// A directory that does not exist has no names.
Result<std::vector<std::string>> NamesIn(FileSystem& files,
                                         const std::string& directory) {
  const Result<PathKind> kind = files.Kind(directory);
  if (!kind) return std::unexpected(kind.error());
  if (*kind == PathKind::kNothing) return std::vector<std::string>();
  return files.List(directory);
}

Result<bool> HasLogFiles(FileSystem& files, DiskOptions disk) {
  disk.create_in_empty_directory = true;
  const Result<bool> is_new = durable::IsNewDisk(files, disk);
  if (!is_new) return is_new;
  return !*is_new;
}

Result<void> CheckUnused(FileSystem& files, const DiskOptions& disk) {
  const Result<bool> has_log = HasLogFiles(files, disk);
  if (!has_log) return std::unexpected(has_log.error());
  const auto names = NamesIn(files, disk.snapshot_directory);
  if (!names) return std::unexpected(names.error());
  // An identity shows that there is a log, perhaps on an unmounted volume.
  const bool used = std::ranges::any_of(*names, [](const std::string& name) {
    return name.ends_with(".snap") || name == durable::kIdentityFile;
  });
  if (!*has_log && !used) return {};
  return Fail(
      ErrorCode::kBadState,
      fmt::format("{} holds data, which a restore never overwrites",
                  *has_log ? disk.log_directory : disk.snapshot_directory));
}

Result<void> CheckHoldsNoData(FileSystem& files, const DiskOptions& disk) {
  const Result<bool> unfinished =
      IsMarked(files, disk, durable::kRestoreMarker);
  if (!unfinished) return std::unexpected(unfinished.error());
  if (*unfinished) return {};
  return CheckUnused(files, disk);
}

Result<void> RemoveUnfinishedRestore(FileSystem& files,
                                     const DiskOptions& disk) {
  for (const std::string* const directory :
       {&disk.log_directory, &disk.snapshot_directory}) {
    const auto names = NamesIn(files, *directory);
    if (!names) return std::unexpected(names.error());
    for (const std::string& name : *names) {
      const bool is_own = directory == &disk.log_directory
                              ? name != durable::kLostAndFound
                              : name.ends_with(".snap");
      if (!is_own) continue;
      Result<void> removed = files.Remove(durable::Join(*directory, name));
      if (!removed) return removed;
    }
  }
  return {};
}

// `origin` is equal on all members of the new cluster, and on no others.
Result<void> SaveNewIdentity(FileSystem& files, const NewCluster& cluster,
                             uint64_t origin,
                             std::optional<RefusedChanges> state_on_disk = {}) {
  IdentityRecord record{.directory = DerivedId("directory", cluster.random),
                        .state_on_disk = std::move(state_on_disk)};
  if (cluster.identity != IdentityMode::kOff) {
    const uint64_t founders = HashOfFounders(
        cluster.members, cluster.identity != IdentityMode::kExplicitClusterId);
    record.founders = DerivedId("cluster", founders ^ origin);
    record.recovered = true;
  }
  if (cluster.identity == IdentityMode::kDerivedClusterId) {
    record.cluster = record.founders;
  } else if (cluster.identity != IdentityMode::kOff) {
    // The cluster id may be the old one, and members of a cluster that release
    // 0.3.0 created have no `founders` to conflict with.
    record.registry.history = DerivedId("history", record.founders);
  }
  return durable::ReplaceFile(files,
                              IdentityPath(cluster.disk.snapshot_directory),
                              EncodeIdentityRecord(record));
}

Snapshot FirstSnapshot(const NewCluster& cluster, EntryId end) {
  Snapshot head{.index = end.index, .term = end.term};
  for (const Peer& member : cluster.members) {
    head.conf_state.voters.push_back(member.id);
  }
  std::ranges::sort(head.conf_state.voters);
  return head;
}

Result<void> SaveState(FileSystem& files, const NewCluster& cluster,
                       const Snapshot& head, StateMachine& machine) {
  cluster.reset_members();
  if (machine.DurableIndex()) {
    if (Result<void> flushed = machine.FlushState(); !flushed) return flushed;
  }
  const StateMachine::Picture picture = machine.TakePicture();
  return durable::SaveSnapshotOfAnySize(files, cluster.disk.snapshot_directory,
                                        head, PiecesOf(picture));
}

// Makes the log continue after `head`, whose file is saved, and closes it.
Result<void> RecordAndClose(durable::DiskHalves& log, const Snapshot& head) {
  const HardState state = {.term = head.term, .commit = head.index};
  durable::DiskWrite write = log.view.Prepare(
      std::make_shared<const Snapshot>(head), {}, &state, /*waits=*/true);
  write.snapshot_saved = true;
  return InOrder([&] { return log.writer.Write(write); },
                 [&] { return log.writer.Sync(); },
                 [&] { return log.writer.Close(); });
}

DiskOptions WithLogNumber(DiskOptions disk, uint64_t random) {
  if (disk.log.number == 0) disk.log.number = DerivedId("log", random);
  return disk;
}

Result<void> CreateMember(FileSystem& files, const NewCluster& cluster,
                          EntryId end, uint64_t origin, StateMachine& machine) {
  const DiskOptions disk = WithLogNumber(cluster.disk, cluster.random);
  end.term = std::max(end.term, kRestoredTermMin);
  const Snapshot head = FirstSnapshot(cluster, end);
  const auto write = [&]() -> Result<void> {
    if (auto gone = RemoveUnfinishedRestore(files, disk); !gone) return gone;
    Result<DiskStorage> storage = DiskStorage::Create(files, disk, {});
    if (!storage) return std::unexpected(storage.error());
    durable::DiskHalves log = std::move(*storage).Split(files);
    Result<void> done =
        InOrder([&] { return SaveState(files, cluster, head, machine); },
                [&] { return SaveNewIdentity(files, cluster, origin); },
                [&] { return RecordAndClose(log, head); });
    if (!done) log.writer.Abandon();
    return done;
  };
  return InOrder([&] { return CheckHoldsNoData(files, disk); },
                 [&] {
                   return durable::MakeSnapshotDirectory(
                       files, disk.snapshot_directory);
                 },
                 [&] {
                   return Marked(
                       files, disk, durable::kRestoreMarker,
                       [&] { return CheckUnused(files, disk); }, write);
                 });
}

// The reserve of the survivor in `disk` holds the room for its next snapshot.
// REQUIRES: the survivor's log is locked, and `save` can be repeated.
template <typename Save>
Result<void> UsingReserve(FileSystem& files, const DiskOptions& disk,
                          const Save& save) {
  Result<void> saved = save();
  if (saved || !durable::IsOutOfSpace(saved.error())) return saved;
  const std::string reserve =
      durable::Join(disk.snapshot_directory, durable::kReserveFile);
  return files.Remove(reserve) ? save() : saved;
}

Result<void> RemoveSyncedFile(FileSystem& files, const std::string& log) {
  const std::string path = durable::Join(log, wal::kSyncedFile);
  const Result<PathKind> kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  return InOrder(
      [&] {
        return *kind == PathKind::kNothing ? Result<void>()
                                           : files.Remove(path);
      },
      [&] { return files.SyncDirectory(log); });
}

struct Survivor {
  DiskStorage storage;  // Open, and so locked.
  LoadedState state;
};

Result<Survivor> LoadSurvivor(FileSystem& files, DiskOptions disk,
                              const NewCluster& cluster,
                              StateMachine& machine) {
  RAFT_CHECK(cluster.members.size() == 1,
             "a forced cluster has 1 member, not {}", cluster.members.size());
  const Result<bool> has_log = HasMemberLog(files, disk);
  if (!has_log) return std::unexpected(has_log.error());
  const auto no_data =
      Fail(ErrorCode::kBadState,
           fmt::format("{} has no data for a new cluster", disk.log_directory));
  const auto identity = ReadIdentityRecord(files, disk.snapshot_directory);
  if (!identity) return std::unexpected(identity.error());
  const auto not_refilled =
      Fail(ErrorCode::kBadState,
           fmt::format(
               "this member is not refilled since its repair. Its old files "
               "are in {}, from which 'raftproof wal cut' makes a usable copy",
               durable::Join(disk.snapshot_directory,
                             SetAsideName(identity->term_floor))));
  if (identity->repair != RepairPhase::kNone) return not_refilled;
  if (!*has_log) return no_data;
  disk.snapshot_chunk_bytes = durable::kUsualWriteBytes;
  // Disks that ignore fsync may have left no member with a whole log.
  disk.log.detects_lost_tail = false;
  auto opened = durable::StartDisk(files, WithLogNumber(disk, cluster.random));
  if (!opened) return std::unexpected(opened.error());
  const Term last_term =
      opened->storage.TermAt(opened->storage.LastIndex()).value_or(0);
  if (identity->term_floor != 0 && last_term <= identity->term_floor) {
    opened->storage.Abandon();
    return not_refilled;
  }
  Result<LoadedState> state =
      ReplayLog(files, opened->storage, disk.snapshot_directory,
                cluster.members.front().id, machine);
  if (state && state->last.index == 0) state = no_data;
  if (state) return Survivor{std::move(opened->storage), *std::move(state)};
  opened->storage.Abandon();
  return std::unexpected(state.error());
}

}  // namespace

Result<void> WriteBackup(const PictureAt& state, const StateMachine::Put& put) {
  uint64_t bytes = 0;
  return WriteBackup(state, put, bytes);
}

Result<void> WriteBackup(const PictureAt& state, const StateMachine::Put& put,
                         uint64_t& bytes) {
  const durable::Pieces data = PiecesOf(state.picture);
  const Result<durable::Pieces> file =
      durable::SnapshotFileOf(HeadOf(state), data, bytes);
  if (!file) return std::unexpected(file.error());
  return (*file)(put);
}

Result<bool> HasMemberLog(FileSystem& files, const DiskOptions& disk) {
  const Result<bool> unfinished =
      IsMarked(files, disk, durable::kRestoreMarker);
  if (!unfinished) return unfinished;
  if (*unfinished) return false;
  return HasLogFiles(files, disk);
}

Result<LoadedState> RestoreBackup(FileSystem& files, std::string_view backup,
                                  const NewCluster& cluster,
                                  StateMachine& machine) {
  RAFT_CHECK(!cluster.members.empty(), "cannot restore {} without members",
             backup);
  Result<void> done = CheckHoldsNoData(files, cluster.disk);
  if (!done) return std::unexpected(done.error());
  Result<LoadedState> state = LoadSnapshotFile(files, backup, machine);
  if (!state) return state;
  const uint64_t origin = DerivedId(
      fmt::format("backup {:x} {:x}", state->last.term, state->last.index),
      state->checksum);
  done = CreateMember(files, cluster, state->last, origin, machine);
  if (!done) return std::unexpected(done.error());
  return state;
}

// The new membership comes with a snapshot that follows the last entry, as if a
// leader had sent it. No entry is rewritten.
Result<LoadedState> ForceNewCluster(FileSystem& files,
                                    const NewCluster& cluster,
                                    StateMachine& machine) {
  auto survivor = LoadSurvivor(files, cluster.disk, cluster, machine);
  if (!survivor) return std::unexpected(survivor.error());
  const Snapshot head =
      FirstSnapshot(cluster, {.term = survivor->storage.hard_state().term + 1,
                              .index = survivor->state.last.index + 1});
  durable::DiskHalves log = std::move(survivor->storage).Split(files);
  // After a crash in between, the old log is replayed with the new identity.
  const auto commit = [&]() -> Result<void> {
    const auto old = ReadIdentityRecord(files, cluster.disk.snapshot_directory);
    if (!old) return std::unexpected(old.error());
    return InOrder(
        [&] {
          return SaveNewIdentity(files, cluster, cluster.random,
                                 old->state_on_disk);
        },
        [&] { return RemoveSyncedFile(files, cluster.disk.log_directory); },
        [&] { return RecordAndClose(log, head); });
  };
  // A disk without room for the snapshot stays unmarked.
  const auto save = [&] { return SaveState(files, cluster, head, machine); };
  const Result<void> done =
      InOrder([&] { return UsingReserve(files, cluster.disk, save); },
              [&] {
                return Marked(
                    files, cluster.disk, durable::kForceMarker,
                    [] { return Result<void>(); }, commit);
              });
  if (done) return survivor->state;
  log.writer.Abandon();
  return std::unexpected(done.error());
}

Result<LoadedState> ForceNewClusterFrom(FileSystem& files,
                                        const DiskOptions& source,
                                        const NewCluster& cluster,
                                        StateMachine& machine) {
  auto survivor = LoadSurvivor(files, source, cluster, machine);
  if (!survivor) return std::unexpected(survivor.error());
  const Result<void> done = UsingReserve(files, source, [&] {
    return CreateMember(files, cluster, survivor->state.last, cluster.random,
                        machine);
  });
  survivor->storage.Abandon();
  if (!done) return std::unexpected(done.error());
  return survivor->state;
}

}  // namespace raft

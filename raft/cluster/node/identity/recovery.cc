#include "raft/cluster/node/recovery.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/node/identity/set_aside.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/recoverable.h"
#include "raft/cluster/node/save_picture.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/directory.h"
#include "raft/durable/wal/log.h"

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
Result<void> RecordAndClose(wal::Log& log, const Snapshot& head) {
  const HardState state = {.term = head.term, .commit = head.index};
  return InOrder([&] { return log.AppendSnapshot(wal::RecordOf(head)); },
                 [&] { return log.Append({}, &state); },
                 [&] { return log.Close(); });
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
    Result<wal::Log> log = wal::Log::Create(files, disk.log_directory, disk.log,
                                            {.metadata = disk.metadata});
    if (!log) return std::unexpected(log.error());
    Result<void> done =
        InOrder([&] { return SaveState(files, cluster, head, machine); },
                [&] { return SaveNewIdentity(files, cluster, origin); },
                [&] { return RecordAndClose(*log, head); });
    log->Abandon();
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

// The member from which a cluster is forced. Its log stays locked.
class Survivor {
 public:
  Survivor(FileSystem& files, DiskOptions disk)
      : files_(files), disk_(std::move(disk)) {
    disk_.snapshot_chunk_bytes = durable::kUsualWriteBytes;
  }
  ~Survivor() { Unlock(); }
  Survivor(const Survivor&) = delete;
  Survivor& operator=(const Survivor&) = delete;

  // Loads all that is recoverable into `machine`.
  Result<LoadedState> Load(const NewCluster& cluster, StateMachine& machine);
  // Returns the log that `head` is to be recorded in. That is the member's own,
  // unless something is damaged or left out: then all old files are set aside.
  Result<wal::Log> TakeLog(const Snapshot& head, LoadedState& state);

  // Of the directory that Load has used.
  const IdentityRecord& identity() const { return identity_; }
  Term term_max() const { return term_max_; }

 private:
  Result<void> Examine();
  Result<void> Lock();
  void Unlock() {
    if (lock_) files_.Close(*lock_);
    lock_.reset();
  }
  Result<Recoverable> Find(StateMachine& machine);
  Result<wal::Log> OpenOwnLog();

  FileSystem& files_;
  DiskOptions disk_;
  std::optional<durable::FileHandle> lock_;
  IdentityRecord identity_;
  Term term_max_ = 0;
  bool is_sound_ = false;  // The member could start.
};

// An empty log directory may be a volume that is not mounted.
Result<void> Survivor::Examine() {
  const Result<IdentityRecord> record =
      ReadIdentityRecord(files_, disk_.snapshot_directory);
  if (!record) return std::unexpected(record.error());
  if (IdentityRecord next = *record; next.repair != RepairPhase::kNone) {
    auto done =
        FinishRepair(files_, disk_, EncodeIdentityRecord(*record), next);
    if (!done) return done;
  }
  const Result<bool> has_log = HasMemberLog(files_, disk_);
  if (!has_log) return std::unexpected(has_log.error());
  if (!*has_log) {
    return Fail(ErrorCode::kBadState,
                fmt::format("{} has no data for a new cluster. If its volume "
                            "is lost for good, 'raftproof wal verify' shows "
                            "what else can be recovered",
                            disk_.log_directory));
  }
  Result<void> sound = DiskStorage::Verify(files_, disk_);
  is_sound_ = sound.has_value();
  if (!sound && sound.error().code != ErrorCode::kBadBytes) return sound;
  return {};
}

// Every process that opens a log locks its last segment.
Result<void> Survivor::Lock() {
  const auto directory = wal::ReadDirectory(files_, disk_.log_directory);
  if (!directory && directory.error().code == ErrorCode::kBadBytes) return {};
  if (!directory) return std::unexpected(directory.error());
  const auto file = files_.Open(
      durable::Join(disk_.log_directory, FileName(directory->segments.back())),
      durable::OpenMode::kWrite);
  if (!file) return std::unexpected(file.error());
  lock_ = *file;
  return files_.Lock(*file);
}

Result<Recoverable> Survivor::Find(StateMachine& machine) {
  const Index applied = machine.DurableIndex().value_or(0);
  auto found = FindRecoverable(files_, disk_, {.state_index = applied});
  if (!found) return found;
  const std::string owner = found->log.metadata.value_or("");
  if (!owner.empty() && owner != disk_.metadata.value_or(owner)) {
    return Fail(ErrorCode::kBadBytes,
                fmt::format("{} is the log of another node or cluster",
                            found->log_directory));
  }
  if (found->checkpoint_max > found->last.index) {
    return Fail(ErrorCode::kBadState,
                fmt::format("the checkpoint at index {} needs its state on "
                            "disk. If that state is lost, move the checkpoint "
                            "away to recover the entries up to {}",
                            found->checkpoint_max, found->last.index));
  }
  if (found->last.index > 0) return found;
  return Fail(
      ErrorCode::kBadState,
      fmt::format("{} has no data for a new cluster{}{}", disk_.log_directory,
                  found->left_out.empty() ? "" : ": ",
                  fmt::join(found->left_out, "; ")));
}

Result<LoadedState> Survivor::Load(const NewCluster& cluster,
                                   StateMachine& machine) {
  RAFT_CHECK(cluster.members.size() == 1,
             "a forced cluster has 1 member, not {}", cluster.members.size());
  const Result<void> locked =
      InOrder([&] { return Examine(); }, [&] { return Lock(); });
  if (!locked) return std::unexpected(locked.error());
  const Result<Recoverable> found = Find(machine);
  if (!found) return std::unexpected(found.error());
  term_max_ = found->term_max;
  auto identity = ReadIdentityRecord(files_, found->snapshot_directory);
  if (!identity) return std::unexpected(identity.error());
  identity_ = *std::move(identity);
  const bool is_intact =
      is_sound_ && found->log_directory == disk_.log_directory;
  return ReplayRecoverable(files_, *found, is_intact,
                           cluster.members.front().id, machine);
}

Result<wal::Log> Survivor::OpenOwnLog() {
  const auto directory = wal::ReadDirectory(files_, disk_.log_directory);
  if (!directory) return std::unexpected(directory.error());
  const auto names = durable::ListSnapshots(files_, disk_.snapshot_directory);
  if (!names) return std::unexpected(names.error());
  wal::LogOptions options = disk_.log;
  options.entry_bytes = durable::kUsualWriteBytes;
  auto opened =
      wal::Log::Open(files_, disk_.log_directory, options,
                     wal::OldestReached(directory->segments, names->snapshots));
  if (!opened) return std::unexpected(opened.error());
  return std::move(opened->log);
}

Result<wal::Log> Survivor::TakeLog(const Snapshot& head, LoadedState& state) {
  Unlock();
  if (is_sound_ && state.left_out.empty() && state.set_aside.empty()) {
    Result<wal::Log> own = OpenOwnLog();
    if (own || own.error().code != ErrorCode::kBadBytes) return own;
  }
  const std::string spared = durable::SnapshotFileName({head.term, head.index});
  state.set_aside = durable::Join(disk_.snapshot_directory,
                                  fmt::format("forced-{}", head.term));
  const auto kept =
      KeepFilesIn(files_, disk_, identity_, state.set_aside, spared);
  if (!kept) return std::unexpected(kept.error());
  return ReplaceByEmptyLog(files_, disk_, spared);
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
  // An unfinished force or repair may have removed the old log.
  const Result<bool> forced = IsMarked(files, disk, durable::kForceMarker);
  if (!forced || *forced) return forced;
  const auto record = ReadIdentityRecord(files, disk.snapshot_directory);
  if (!record) return std::unexpected(record.error());
  if (record->repair != RepairPhase::kNone) return true;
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
// leader had sent it. After a crash, that snapshot is what the next attempt
// recovers, so it is saved before any old file is touched.
Result<LoadedState> ForceNewCluster(FileSystem& files,
                                    const NewCluster& cluster,
                                    StateMachine& machine) {
  const DiskOptions disk = WithLogNumber(cluster.disk, cluster.random);
  Survivor survivor(files, disk);
  Result<LoadedState> state = survivor.Load(cluster, machine);
  if (!state) return state;
  const Snapshot head = FirstSnapshot(
      cluster,
      {.term = survivor.term_max() + 1, .index = state->last.index + 1});
  bool saved = false;
  // A disk without room for the snapshot stays unmarked.
  const auto save = [&] {
    if (saved) return Result<void>();
    Result<void> done =
        InOrder([&] { return files.SyncDirectory(disk.snapshot_directory); },
                [&] { return SaveState(files, cluster, head, machine); });
    saved = done.has_value();
    return done;
  };
  const auto commit = [&]() -> Result<void> {
    if (auto done = save(); !done) return done;
    Result<wal::Log> log = survivor.TakeLog(head, *state);
    if (!log) return std::unexpected(log.error());
    Result<void> done = InOrder(
        [&] {
          return SaveNewIdentity(files, cluster, cluster.random,
                                 survivor.identity().state_on_disk);
        },
        [&] { return RecordAndClose(*log, head); });
    log->Abandon();
    return done;
  };
  const Result<void> done = UsingReserve(files, disk, [&] {
    return Marked(files, disk, durable::kForceMarker, save, commit);
  });
  if (!done) return std::unexpected(done.error());
  return state;
}

Result<LoadedState> ForceNewClusterFrom(FileSystem& files,
                                        const DiskOptions& source,
                                        const NewCluster& cluster,
                                        StateMachine& machine) {
  Survivor survivor(files, WithLogNumber(source, cluster.random));
  Result<LoadedState> state = survivor.Load(cluster, machine);
  if (!state) return state;
  const Result<void> done = UsingReserve(files, source, [&] {
    return CreateMember(files, cluster, state->last, cluster.random, machine);
  });
  if (!done) return std::unexpected(done.error());
  return state;
}

}  // namespace raft

// ForceNewCluster and ForceNewClusterFrom (recovery.h).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <string>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/node/identity/new_member.h"
#include "raft/cluster/node/identity/set_aside.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recoverable.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/directory.h"

namespace raft {
namespace {

using durable::DiskOptions;
using durable::DiskStorage;
using durable::FileSystem;
using durable::InOrder;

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
                            "is lost for good, force another member, or a copy "
                            "from 'raftproof wal cut', or restore a backup",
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
                            found->log_directory),
                ErrorCause::kForeignLog);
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
      fmt::format("{} has no data for a new cluster{}{}. Force another member, "
                  "or restore a backup",
                  disk_.log_directory, found->left_out.empty() ? "" : ": ",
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

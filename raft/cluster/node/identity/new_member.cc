#include "raft/cluster/node/identity/new_member.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "raft/cluster/node/identity/set_aside.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/save_picture.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"

namespace raft {
namespace {

using durable::DiskOptions;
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

}  // namespace

Result<void> Marked(FileSystem& files, const DiskOptions& disk,
                    std::string_view marker,
                    const std::function<Result<void>()>& may_begin,
                    const std::function<Result<void>()>& work) {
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

Result<void> CheckHoldsNoData(FileSystem& files, const DiskOptions& disk) {
  const Result<bool> unfinished =
      IsMarked(files, disk, durable::kRestoreMarker);
  if (!unfinished) return std::unexpected(unfinished.error());
  if (*unfinished) return {};
  return CheckUnused(files, disk);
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

Result<void> SaveNewIdentity(FileSystem& files, const NewCluster& cluster,
                             uint64_t origin,
                             std::optional<RefusedChanges> state_on_disk) {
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

}  // namespace raft

#include "raft/durable/disk_storage/start_disk.h"

#include <utility>

#include "raft/driver.h"
#include "raft/durable/wal/directory.h"
#include "raft/durable/wal/log.h"
#include "raft/types.h"

namespace raft::durable {
namespace {

Result<OpenedDisk> OpenOrCreate(FileSystem& files, const DiskOptions& options,
                                const DiskBirth& birth) {
  const Result<bool> is_new = IsNewDisk(files, options);
  if (!is_new) return std::unexpected(is_new.error());
  if (!*is_new) return DiskStorage::Open(files, options);
  Result<DiskStorage> made = DiskStorage::Create(files, options, birth);
  if (!made) return std::unexpected(std::move(made.error()));
  return OpenedDisk{std::move(*made), {}};
}

}  // namespace

Result<bool> IsNewDisk(FileSystem& files, const DiskOptions& options) {
  const Result<PathKind> kind = files.Kind(options.log_directory);
  if (!kind) return std::unexpected(kind.error());
  if (*kind != PathKind::kDirectory || !options.create_in_empty_directory) {
    return *kind == PathKind::kNothing;
  }
  const auto names = files.List(options.log_directory);
  if (!names) return std::unexpected(names.error());
  return wal::IsEmptyLogDirectory(*names);
}

Result<OpenedDisk> StartDisk(FileSystem& files, const DiskOptions& options,
                             const DiskBirth& birth) {
  Result<OpenedDisk> disk = OpenOrCreate(files, options, birth);
  if (!disk) return disk;
  DiskStorage& storage = disk->storage;
  const HardState repaired = RepairedHardState(storage.hard_state(), storage);
  Result<void> done;
  if (repaired != storage.hard_state()) {
    done = storage.Write(nullptr, {}, &repaired);
  }
  // Also removes what a crash has left of snapshots that are too many.
  if (done) done = storage.Sync();
  if (!done) {
    storage.Abandon();
    return std::unexpected(std::move(done.error()));
  }
  wal::Log::RemoveAttempts(files, options.log_directory);
  return disk;
}

}  // namespace raft::durable

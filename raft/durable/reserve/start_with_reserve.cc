#include "raft/durable/reserve/start_with_reserve.h"

#include <string>

#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/reserve/reserve_file_system.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/types.h"

namespace raft::durable {
namespace {

void DiscardUnfinishedSnapshots(FileSystem& files,
                                const std::string& directory) {
  const Result<SnapshotNames> names = ListSnapshots(files, directory);
  if (!names) return;
  for (const std::string& name : names->left_overs) {
    files.Discard(Join(directory, name));
  }
}

// StartDisk writes only after it has locked and accepted the log, so a lack of
// space shows that no other node uses these files.
Result<OpenedDisk> StartOnFullDisk(FileSystem& files, DiskOptions options,
                                   const DiskBirth& birth) {
  DiscardUnfinishedSnapshots(files, options.snapshot_directory);
  Result<OpenedDisk> disk = StartDisk(files, options, birth);
  if (disk || !IsOutOfSpace(disk.error())) return disk;
  options.log.copy_torn_tail = false;
  disk = StartDisk(files, options, birth);
  if (disk) {
    disk->warnings.push_back("the disk is full: no copy of the torn tail of " +
                             options.log_directory + " was saved");
  }
  return disk;
}

Result<void> ReportSizes(const DiskStorage& storage, uint64_t page_bytes,
                         DiskReserve& reserve) {
  const Result<SnapshotPtr> snapshot = storage.Snapshot();
  if (!snapshot) return std::unexpected(snapshot.error());
  reserve.Installed(**snapshot);
  const Index end = storage.LastIndex() + 1;
  for (Index next = (*snapshot)->index + 1; next < end;) {
    EntryList entries;
    Result<void> read = storage.Entries(next, end, page_bytes, entries);
    if (!read) return read;
    reserve.Logged(entries);
    next += entries.size();
  }
  return {};
}

}  // namespace

Result<OpenedDisk> StartWithReserve(FileSystem& files, DiskReserve& reserve,
                                    const DiskOptions& options,
                                    const DiskBirth& birth) {
  Result<OpenedDisk> disk = StartDisk(files, options, birth);
  if (!reserve.IsActive()) return disk;
  if (!disk && IsOutOfSpace(disk.error())) {
    disk = StartOnFullDisk(files, options, birth);
  }
  if (!disk) return disk;
  const Result<void> reported =
      ReportSizes(disk->storage, options.page_bytes, reserve);
  if (reported) return disk;
  disk->storage.Abandon();
  return std::unexpected(reported.error());
}

}  // namespace raft::durable

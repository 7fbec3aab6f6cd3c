#include "harness/world/disk/disk_usage.h"

#include <algorithm>

#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/synced_file.h"

namespace harness {

void MeasureDisk(const SimFileSystem& files,
                 const std::optional<Retention>& retention,
                 std::vector<invariants::Resource>& resources) {
  uint64_t temporary = 0;
  uint64_t snapshots = 0;
  raft::Index needed_from = retention ? retention->first_index : 0;
  for (const std::string_view name : files.NamesIn(kSnapshotDirectory)) {
    temporary += name.ends_with(".tmp");
    if (const auto end = raft::durable::ParseSnapshotFileName(name)) {
      ++snapshots;
      needed_from = std::min(needed_from, end->index);
    }
  }
  // The segments before one that starts at or below that index are obsolete.
  uint64_t segments = 0;
  uint64_t obsolete = 0;
  uint64_t side_files = 0;
  uint64_t unnamed = 0;  // A new segment stays open if it cannot be renamed.
  for (const std::string_view name : files.NamesIn(kLogDirectory)) {
    unnamed += name == "0.tmp";
    side_files += name == raft::wal::kSyncedFile;
    if (const auto segment = raft::wal::ParseSegmentName(name)) {
      if (segment->index <= needed_from) obsolete = segments;
      ++segments;
    }
  }
  resources.push_back({"open_files", "open files", files.open_files(),
                       segments + unnamed + side_files});
  // The simulated file system may ignore a Discard.
  resources.push_back({"temporary_files", "temporary snapshot files", temporary,
                       files.discards()});
  if (!retention) return;
  resources.push_back(
      {"snapshots", "snapshot files", snapshots, retention->snapshots});
  resources.push_back({"segments", "obsolete log segments", obsolete, 0});
}

}  // namespace harness

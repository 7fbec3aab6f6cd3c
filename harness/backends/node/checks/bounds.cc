#include "harness/backends/node/checks/bounds.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/node/events.h"
#include "harness/backends/node/settings.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/synced_file.h"

namespace harness::node_sim {
namespace {

// True if a node collects the chunks of a snapshot in the file `name`.
bool IsReceivedFileName(std::string_view name) {
  constexpr raft::EntryId kAny = {.term = 1, .index = 1};
  const auto end = raft::durable::ParseSnapshotFileName(
      name.substr(0, raft::durable::SnapshotFileName(kAny).size()));
  return end && name == raft::durable::ReceivedFileName(*end);
}

}  // namespace

// Besides the batches there may be a round of queries, a TakePicture, a
// Restore, and the task that resumes after `result_bytes_max`.
void Bounds::CheckQueues() {
  constexpr uint64_t kSingleTasks = 4;
  const uint64_t tasks = process_.executor().queued(WorkerId::kApply);
  if (tasks > run_.settings.batches_max + kSingleTasks) {
    run_.events.Violate(kResourcesAreBounded, "apply_queue",
                        "node {} has {} tasks for its state machine, but "
                        "batches_max is {}",
                        node_, tasks, run_.settings.batches_max);
  }
  if (process_.executor().queued(WorkerId::kSnapshot) > 1) {
    run_.events.Violate(kResourcesAreBounded, "snapshot_queue",
                        "node {} makes several snapshots at once", node_);
  }
}

void Bounds::CheckQueries(uint64_t queries) {
  if (queries <= run_.settings.calls_max) return;
  run_.events.Violate(kResourcesAreBounded, "queued_reads",
                      "node {} had queued {} reads, but calls_max is {}", node_,
                      queries, run_.settings.calls_max);
}

// A transfer may end without a change on the disk.
void Bounds::CheckIdle() {
  const std::pair files(disk_.name_changes(), disk_.open_files().size());
  if (std::exchange(files_, files) == files && !has_transfer_files_) return;
  has_transfer_files_ = false;
  CheckOpenFiles();
  CheckFiles();
}

bool Bounds::IsInTransfer(causes::Cost file) {
  has_transfer_files_ = true;
  return HasCause(file, facts_.process().Now());
}

// A transfer in chunks keeps its file open: one for each peer, and one that is
// received. Each kind of file has its own bound, so that a single leak shows.
void Bounds::CheckOpenFiles() {
  uint64_t segments = run_.settings.open_segments_max;
  uint64_t sent = run_.settings.setup.total() - 1;
  uint64_t received = 1;
  uint64_t synced = run_.settings.detects_lost_tail;
  for (const auto& [handle, name] : disk_.open_files()) {
    if ((raft::wal::ParseSegmentName(name) && segments-- > 0) ||
        (raft::durable::ParseSnapshotFileName(name) &&
         IsInTransfer(causes::Cost::kOpenSnapshotFile) && sent-- > 0) ||
        (IsReceivedFileName(name) &&
         IsInTransfer(causes::Cost::kPartialSnapshotFile) && received-- > 0) ||
        (name == raft::wal::kSyncedFile && synced-- > 0)) {
      continue;
    }
    run_.events.Violate(kResourcesAreBounded, "open_files",
                        "node {} is idle with {} open files, of which {} is "
                        "one too many",
                        node_, disk_.open_files().size(), name);
    return;
  }
}

void Bounds::CheckFiles() {
  Events& events = run_.events;
  uint64_t received = 0;
  std::vector<raft::Index> snapshots;
  std::vector<raft::Index> segments;
  for (const auto directory : {kSnapshotDirectory, kLogDirectory}) {
    for (const std::string& name : disk_.List(directory)) {
      if (const auto end = raft::durable::ParseSnapshotFileName(name)) {
        snapshots.push_back(end->index);
      } else if (const auto segment = raft::wal::ParseSegmentName(name)) {
        segments.push_back(segment->index);
      } else if (name.ends_with(".tmp") &&
                 (!IsReceivedFileName(name) ||
                  !IsInTransfer(causes::Cost::kPartialSnapshotFile) ||
                  ++received > 1)) {
        events.Violate(kResourcesAreBounded, "temporary_file",
                       "node {} is idle and has left the file {}/{}", node_,
                       directory, name);
      }
    }
  }
  // A crash or a failed save can leave files, which the node's next own
  // compaction removes.
  std::erase_if(snapshots, [this](raft::Index index) {
    return index > limits_.snapshot();
  });
  if (!limits_.has_compacted() || snapshots.empty()) return;
  if (snapshots.size() > run_.settings.snapshots_kept) {
    events.Violate(kResourcesAreBounded, "snapshot_files",
                   "node {} is idle with {} snapshot files, but snapshots_kept "
                   "is {}",
                   node_, snapshots.size(), run_.settings.snapshots_kept);
  }
  const raft::Index needed =
      std::min(std::ranges::min(snapshots), process_.log().FirstIndex() - 1);
  if (segments.size() > 1 && segments[1] < needed) {
    events.Violate(kResourcesAreBounded, "segment_files",
                   "node {} is idle and keeps a segment that ends before index "
                   "{}, but it needs no entry before index {}",
                   node_, segments[1], needed);
  }
}

}  // namespace harness::node_sim

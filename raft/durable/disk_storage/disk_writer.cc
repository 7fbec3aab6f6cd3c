#include "raft/durable/disk_storage/disk_writer.h"

#include <algorithm>

#include "raft/base/check.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/wal/record_data.h"

namespace raft::durable {

DiskWriter::DiskWriter(FileSystem& files, DiskWriterOptions options,
                       wal::Log log, std::vector<EntryId> snapshots, Index end)
    : files_(&files),
      options_(std::move(options)),
      log_(std::move(log)),
      snapshots_(std::move(snapshots)),
      end_(end),
      // A crash may have come before those that are too many were removed.
      has_old_(!snapshots_.empty()) {
  RAFT_CHECK(std::ranges::is_sorted(snapshots_, {}, &EntryId::index),
             "{} snapshots are out of order (last index {})", snapshots_.size(),
             end_);
}

DiskWriter::DiskWriter(const DiskWriter& other, FileSystem& files)
    : files_(&files),
      options_(other.options_),
      log_(other.log_, files),
      snapshots_(other.snapshots_),
      end_(other.end_),
      cuts_(other.cuts_),
      shown_from_(other.shown_from_),
      waits_(other.waits_),
      has_old_(other.has_old_),
      failure_(other.failure_) {}

template <typename Change>
Result<void> DiskWriter::Guarded(const Change& change) {
  if (failure_) return std::unexpected(*failure_);
  Result<void> changed = change();
  if (!changed) failure_ = changed.error();
  return changed;
}

// In the log, what follows on the snapshot's last entry stays: there a record of
// a snapshot is nothing but that. Writing that entry again cuts it off.
Result<void> DiskWriter::Install(const DiskWrite& write) {
  const raft::Snapshot& snapshot = *write.snapshot;
  const EntryId end = {.term = snapshot.term, .index = snapshot.index};
  const Result<void> recorded = InOrder(
      [&] {
        if (write.snapshot_saved) return Result<void>{};
        return SaveSnapshot(*files_, options_.snapshot_directory, snapshot);
      },
      [&] { return log_.AppendSnapshot(wal::RecordOf(snapshot)); },
      [&] {
        if (!write.covered) return Result<void>{};
        return log_.Append({&*write.covered, 1}, nullptr);
      });
  if (!recorded) return recorded;
  RAFT_CHECK(snapshots_.empty() || snapshots_.back().index < end.index,
             "cannot record the snapshot at index {} after the one at {}",
             end.index, snapshots_.back().index);
  snapshots_.push_back(end);
  end_ = end.index;
  shown_from_ = kMaxIndex;
  has_old_ = true;
  return {};
}

Result<void> DiskWriter::Write(const DiskWrite& write) {
  return Guarded([&]() -> Result<void> {
    if (write.failure) return std::unexpected(*write.failure);
    RAFT_CHECK(write.cuts >= cuts_,
               "cannot write truncation {} after truncation {}", write.cuts,
               cuts_);
    waits_ = waits_ || write.waits;
    if (write.snapshot != nullptr) {
      const Result<void> installed = Install(write);
      if (!installed) return installed;
    }
    if (!write.entries.empty()) end_ = write.entries.back().index;
    cuts_ = write.cuts;
    return log_.Append(write.entries,
                       write.hard_state ? &*write.hard_state : nullptr);
  });
}

Result<void> DiskWriter::Sync() {
  return Guarded([&] {
    waits_ = false;
    return InOrder([&] { return log_.Sync(); }, [&] { return DropOld(); });
  });
}

Result<void> DiskWriter::SyncPosition() {
  return Guarded([&] { return log_.SyncPosition(); });
}

Result<void> DiskWriter::WriteAll(std::span<const DiskWrite> writes) {
  for (const DiskWrite& write : writes) {
    const Result<void> written = Write(write);
    if (!written) return written;
  }
  // After a failure nothing is durable that was not, whoever asks.
  if (failure_) return std::unexpected(*failure_);
  return waits_ ? Sync() : Result<void>{};
}

Result<void> DiskWriter::Record(const DiskRecord& record) {
  const EntryId end = {.term = record.snapshot.term,
                       .index = record.snapshot.index};
  RAFT_CHECK(end.index <= end_, "snapshot index {} exceeds last index {}",
             end.index, end_);
  return Guarded([&]() -> Result<void> {
    if (!snapshots_.empty() && end == snapshots_.back() &&
        record.first > shown_from_) {
      // The view keeps less of the log before this snapshot than it did.
      shown_from_ = record.first;
      has_old_ = true;
      return DropOld();
    }
    if (!snapshots_.empty() && end.index <= snapshots_.back().index) {
      if (std::ranges::find(snapshots_, end) != snapshots_.end()) return {};
      return RemoveSnapshot(*files_, options_.snapshot_directory, end);
    }
    const Result<void> recorded = InOrder(
        [&] { return log_.AppendSnapshot(record.snapshot); },
        [&] { return log_.Sync(); });
    if (!recorded) return recorded;
    snapshots_.push_back(end);
    shown_from_ = record.first;
    has_old_ = true;
    return DropOld();
  });
}

Result<void> DiskWriter::DropOlderSnapshots() {
  const size_t kept = std::exchange(options_.snapshots_kept, 1);
  has_old_ = !snapshots_.empty();
  const Result<void> dropped = Sync();
  options_.snapshots_kept = kept;
  return dropped;
}

// Removes the snapshots that are too many, durably, and then the log that leads
// to them: those that are left, and their records, are durable.
Result<void> DiskWriter::DropOld() {
  if (!std::exchange(has_old_, false)) return {};
  RAFT_CHECK(!snapshots_.empty() && options_.snapshots_kept > 0,
             "cannot prune {} snapshots down to {}", snapshots_.size(),
             options_.snapshots_kept);
  const bool too_many = snapshots_.size() > options_.snapshots_kept;
  while (snapshots_.size() > options_.snapshots_kept) {
    const Result<void> removed = RemoveSnapshot(
        *files_, options_.snapshot_directory, snapshots_.front());
    if (!removed) return removed;
    snapshots_.erase(snapshots_.begin());
  }
  if (too_many) {
    const Result<void> synced =
        files_->SyncDirectory(options_.snapshot_directory);
    if (!synced) return synced;
  }
  return log_.Compact(std::min(snapshots_.front().index, shown_from_));
}

// A write that failed before it came to the log is one that the log knows
// nothing of.
Result<void> DiskWriter::Close() {
  if (!failure_) return log_.Close();
  log_.Abandon();
  return std::unexpected(*failure_);
}

void DiskWriter::AddTo(Fingerprint& fingerprint) const {
  // The log's checksum is over all that it holds.
  log_.AddTo(fingerprint);
  fingerprint.Add(snapshots_.size());
  for (const EntryId& end : snapshots_) {
    fingerprint.Add(end.term);
    fingerprint.Add(end.index);
  }
  fingerprint.Add((waits_ ? 4 : 0) | (has_old_ ? 2 : 0) | (failure_ ? 1 : 0));
}

bool operator==(const DiskWriter& a, const DiskWriter& b) {
  return a.log_ == b.log_ && a.snapshots_ == b.snapshots_ &&
         a.shown_from_ == b.shown_from_ && a.waits_ == b.waits_ &&
         a.has_old_ == b.has_old_ && a.failure_ == b.failure_;
}

}  // namespace raft::durable

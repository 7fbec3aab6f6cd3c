// DiskView: what a node reads of a storage on a disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/durable/disk_storage/disk_write.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/wal/contents.h"
#include "raft/durable/wal/entry_places.h"
#include "raft/durable/wal/read_entries.h"
#include "raft/durable/wal/term_ranges.h"
#include "raft/storage/entry_chunks.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace raft::durable {

struct DiskViewOptions {
  std::string log_directory;
  std::optional<uint64_t> number = {};  // The log's own.
  // How many bytes of entries stay in memory: the last ones.
  uint64_t cache_bytes = 0;
  // How many bytes of entries are read back at once; at least one entry is.
  uint64_t page_bytes = 0;
};

// The reading half. It belongs to the thread that runs the node, and shows a
// write at once, before it is durable:
//
//   DiskWrite write = view.Prepare(snapshot, entries, hard_state, waits);
//   view.Show(write);
//   /* hand `write` to the thread of the DiskAppender, in this order */
//   view.Hear(answer);  // What that thread has answered, when it comes.
//
// A snapshot of the state machine is made in steps, between which others may do
// what they want:
//
//   const auto snapshot = view.MakeSnapshot(index, conf_state, data);
//   SaveSnapshot(files, directory, **snapshot);  // In any thread.
//   const DiskRecord record = view.Compact(*snapshot, keep);
//   appender.Record(record);                     // In that of the appender.
//
// Entries that were written and are too many for the memory are read back from
// the files when they are asked for, here and now. Those that the node has
// applied need not hold it up: if it says what it has applied (SetApplied), the
// answer is kLogTemporarilyUnavailable, and another thread reads them:
//
//   while (auto wanted = view.TakeWanted()) {
//     auto entries = wal::ReadEntries(files, *wanted);  // In any thread.
//     view.Take(*wanted, std::move(entries));  // If that fails, stop the node.
//     node.ResumeReplication();
//   }
//
// (Each thread needs a FileSystem of its own.)
//
// A value bound to the file system from which it reads; not safe for use by
// several threads at once.
class DiskView : public Storage {
 public:
  // What is seen of a log that leads on from `snapshot` (null: from its
  // beginning).
  DiskView(FileSystem& files, DiskViewOptions options,
           const SnapshotPtr& snapshot, const wal::Contents& contents);
  // A copy of `other` that reads from `files`, with the same files.
  DiskView(const DiskView& other, FileSystem& files);
  DiskView(DiskView&&) = default;
  DiskView& operator=(DiskView&&) = default;
  DiskView(const DiskView&) = delete;
  DiskView& operator=(const DiskView&) = delete;

  Result<InitialState> Load() const override {
    return InitialState{hard_state_, snapshot_->conf_state};
  }
  // Also kIo or kBadBytes, if entries are not applied and cannot be read back:
  // no node goes on after that. Of those that are applied it may give fewer
  // than fit.
  Result<void> Entries(Index low, Index high, uint64_t max_bytes,
                       EntryList& entries) const override;
  Result<raft::Term> TermAt(Index index) const override;
  Index FirstIndex() const override { return terms_.base().index + 1; }
  Index LastIndex() const override { return terms_.last(); }
  Result<SnapshotPtr> Snapshot() const override { return snapshot_; }
  const HardState& hard_state() const { return hard_state_; }

  // What is to be written for an Effects::Write with these arguments. Without a
  // snapshot that is no newer than the one there, and without entries that were
  // compacted: those bring nothing.
  DiskWrite Prepare(const SnapshotPtr& snapshot,
                    std::span<const Entry> entries,
                    const HardState* hard_state, bool waits) const;
  // Shows what Prepare has made just now.
  void Show(const DiskWrite& write);
  // Hears what was written; in the order of the answers.
  void Hear(const DiskAnswer& answer);

  // The snapshot of the state machine at `index`; it is not shown yet.
  // kSnapshotOutOfDate if there is one as new, kCompacted if the term at
  // `index` is gone. REQUIRES: index <= LastIndex(), and it is committed.
  Result<SnapshotPtr> MakeSnapshot(Index index, const ConfState& conf_state,
                                   const Payload& data) const;
  // Shows a snapshot whose file is there, and forgets the log up to its end but
  // for the last `keep` entries. If a newer one has arrived meanwhile, nothing
  // changes.
  DiskRecord Compact(const SnapshotPtr& snapshot, uint64_t keep);

  // From now on nobody waits here for entries up to `index`, which the node has
  // applied: at most node.core().log().applied().
  void SetApplied(Index index) { applied_ = index; }
  // What was asked for and is to be read; nothing if nothing is. Each is handed
  // out once, until it was taken.
  std::optional<wal::EntriesToRead> TakeWanted();
  // Takes what was read. Why it could not be, unless nobody needs it any more.
  Result<void> Take(const wal::EntriesToRead& wanted,
                    Result<EntryList> entries);
  // The first entry that stays in memory; LastIndex() + 1 if none does.
  Index first_in_memory() const { return LastIndex() + 1 - recent_.size(); }

  // Adds which entries are in memory, for those who tell apart what only comes
  // later.
  void AddMemoryTo(Fingerprint& fingerprint) const;
  friend bool operator==(const DiskView& a, const DiskView& b);

 private:
  // Entries that were read back, and are in memory until others are.
  using Page = std::shared_ptr<const EntryList>;

  // Null if it is not in memory.
  const Entry* Find(Index index) const;
  void Want(Index index) const;
  void KeepPage(EntryList entries) const;
  // Where `low` and some entries behind it stand.
  wal::EntriesToRead Locate(Index low) const;
  Result<void> ReadBack(Index low) const;
  void CutFrom(Index index);
  void Append(std::span<const Entry> entries);
  void ForgetRecent(size_t count);
  void Evict();

  FileSystem* files_;
  DiskViewOptions options_;
  HardState hard_state_;
  SnapshotPtr snapshot_ = std::make_shared<const raft::Snapshot>();
  wal::TermRanges terms_;
  EntryChunks recent_;  // The last entries.
  uint64_t recent_bytes_ = 0;
  std::vector<wal::EntryPlace> places_;
  Index written_ = 0;  // Up to here entries can be read back.
  uint64_t cuts_ = 0;  // Of the last write that was shown.
  Index applied_ = 0;
  mutable std::vector<Page> pages_;
  // First entries of what is to be read, and of what is being read.
  mutable std::vector<Index> wanted_;
  std::vector<Index> being_read_;
};

}  // namespace raft::durable

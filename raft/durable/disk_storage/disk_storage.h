// DiskStorage: a Storage whose log and snapshots are files.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/durable/disk_storage/disk_view.h"
#include "raft/durable/disk_storage/disk_writer.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/wal/log.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace raft::durable {

struct DiskOptions {
  std::string log_directory;
  std::string snapshot_directory;
  // Whose log it is: the application's own bytes, of its cluster and node, say.
  // Another one's log is refused; one that says nothing of itself is taken.
  std::optional<std::string> metadata = {};
  // How many snapshots are kept, and the log that leads on from the oldest of
  // them: if the newest is damaged, an older one serves, and the damaged file is
  // set aside. At least 1.
  size_t snapshots_kept = 2;
  // How many bytes of entries stay in memory, the last ones.
  uint64_t cache_bytes = 64 << 20;
  // How many bytes of older ones are read back at once, for a follower that is
  // far behind: enough for several messages. Eight times as many stay in memory
  // then. At least one entry is read: with 0, just that.
  uint64_t page_bytes = 1 << 20;
  wal::LogOptions log = {};
  // Whether StartDisk creates a log in an existing empty directory, such as a
  // mounted volume. If false, it reports the directory as a lost log.
  bool create_in_empty_directory = true;
  // How many bytes DiskLog reserves for log writes on a full disk, besides room
  // for the next snapshot (docs/operations.md). Absent: two segments, within
  // bounds. 0: no space is reserved or monitored.
  std::optional<uint64_t> reserve_bytes = {};
  // Open verifies a snapshot with more data than this, and shows it without its
  // data, which a SnapshotReader reads. A Node sends such a snapshot in chunks
  // of this size. At least 1. Absent: 4 MiB for a DiskLog, and otherwise no
  // limit.
  std::optional<uint64_t> snapshot_chunk_bytes = {};
};

// What a storage is born with: a first boot's entries and state.
struct DiskBirth {
  std::vector<Entry> entries = {};
  HardState state = {};  // Written if there are entries.
};

struct OpenedDisk;

// The two halves of a storage, for two threads.
struct DiskHalves {
  DiskView view;
  DiskWriter writer;
};

// Both halves in one thread: what is written is seen at once, and durable after
// Sync. After a failed write it is closed for good: every later one fails as
// the first did. A value bound to a file system, as Log is; single-threaded.
class DiskStorage : public Storage {
 public:
  // Makes one that is new. kIo; kBadState if there are snapshots already.
  static Result<DiskStorage> Create(FileSystem& files,
                                    const DiskOptions& options,
                                    const DiskBirth& birth);
  // Opens what is there; all that it then shows is durable. kIo, or kBadBytes
  // if the log is damaged, another one's, or does not reach back to any
  // snapshot that can be read; then nothing is touched.
  static Result<OpenedDisk> Open(FileSystem& files, const DiskOptions& options);
  // Returns the error with which Open would refuse the files. Changes nothing.
  static Result<void> Verify(FileSystem& files, const DiskOptions& options);
  // A copy of `other` for `files`, a copy of the file system of `other`.
  DiskStorage(const DiskStorage& other, FileSystem& files);
  DiskStorage(DiskStorage&&) = default;
  DiskStorage& operator=(DiskStorage&&) = default;
  DiskStorage(const DiskStorage&) = delete;
  DiskStorage& operator=(const DiskStorage&) = delete;

  // Gives up its halves, each of which may go to another thread; the view reads
  // from `files`, which only its thread may use.
  DiskHalves Split(FileSystem& files) && {
    return {DiskView(view_, files), std::move(writer_)};
  }

  Result<InitialState> Load() const override { return view_.Load(); }
  Result<void> Entries(Index low, Index high, uint64_t max_bytes,
                       EntryList& entries) const override {
    return view_.Entries(low, high, max_bytes, entries);
  }
  Result<raft::Term> TermAt(Index index) const override {
    return view_.TermAt(index);
  }
  Index FirstIndex() const override { return view_.FirstIndex(); }
  Index LastIndex() const override { return view_.LastIndex(); }
  Result<SnapshotPtr> Snapshot() const override { return view_.Snapshot(); }
  const HardState& hard_state() const { return view_.hard_state(); }

  // Writes what Effects::Write (raft/driver.h) is asked to, in its order: the
  // file of a snapshot is durable before the log knows of it. One that is no
  // newer than the one there brings nothing.
  Result<void> Write(const SnapshotPtr& snapshot,
                     std::span<const Entry> entries,
                     const HardState* hard_state, bool waits = true);
  // Makes all that was written durable.
  Result<void> Sync() { return writer_.Sync(); }
  // True if something that was written waits for that.
  bool waits() const { return writer_.waits(); }
  // Makes the snapshot of the state machine at `index` and forgets the log up
  // to there but for the last `keep` entries; durable on return. If its file
  // cannot be made, the failure of that, and nothing else has changed.
  // kSnapshotOutOfDate and kCompacted as MemoryStorage::CreateSnapshot.
  // REQUIRES: index <= LastIndex(), and it is committed.
  Result<void> Compact(Index index, const ConfState& conf_state,
                       const Payload& data, uint64_t keep = 0);
  // An orderly stop: all is durable, and the log says so. After a failure only
  // the files are given up.
  Result<void> Close() { return writer_.Close(); }
  // Gives up the files as they are.
  void Abandon() { writer_.Abandon(); }

  const wal::Log& log() const { return writer_.log(); }
  // The snapshots that are kept, the oldest first.
  const std::vector<EntryId>& snapshots() const { return writer_.snapshots(); }

  void AddTo(Fingerprint& fingerprint) const;
  friend bool operator==(const DiskStorage& a, const DiskStorage& b) {
    return a.writer_ == b.writer_ && a.view_ == b.view_;
  }

 private:
  DiskStorage(FileSystem& files, const DiskOptions& options, DiskView view,
              DiskWriter writer)
      : files_(&files),
        snapshot_directory_(options.snapshot_directory),
        view_(std::move(view)),
        writer_(std::move(writer)) {
    view_.Hear(writer_.TakeAnswer());
  }

  FileSystem* files_;
  std::string snapshot_directory_;
  DiskView view_;
  DiskWriter writer_;
};

// A storage that was opened, and a line for each thing that an operator should
// know.
struct OpenedDisk {
  DiskStorage storage;
  std::vector<std::string> warnings;
};

}  // namespace raft::durable

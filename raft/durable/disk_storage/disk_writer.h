// DiskWriter: writes a log and snapshots, and makes them durable.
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
#include "raft/durable/disk_storage/disk_write.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/wal/log.h"
#include "raft/types.h"

namespace raft::durable {

// What a writer goes by.
struct DiskWriterOptions {
  std::string snapshot_directory;
  // How many snapshots are kept, and the log that leads on from the oldest of
  // them. At least 1.
  size_t snapshots_kept = 2;
};

// The writing half: the log of wal/log.h and the files of snapshots/. It
// belongs to one thread at a time; DiskAppender is what that thread does.
//
// After a failed write it is closed for good: every later call fails as the
// first did. A value bound to a file system, as Log is.
class DiskWriter {
 public:
  // `snapshots` are those that the log records, the oldest first; `end` is its
  // end.
  DiskWriter(FileSystem& files, DiskWriterOptions options, wal::Log log,
             std::vector<EntryId> snapshots, Index end);
  // A copy of `other` for `files`, a copy of the file system of `other`.
  DiskWriter(const DiskWriter& other, FileSystem& files);
  DiskWriter(DiskWriter&&) = default;
  DiskWriter& operator=(DiskWriter&&) = default;
  DiskWriter(const DiskWriter&) = delete;
  DiskWriter& operator=(const DiskWriter&) = delete;

  // Writes in the order of Effects::Write (raft/driver.h); the file of a
  // snapshot is durable before the log knows of it.
  Result<void> Write(const DiskWrite& write);
  // Makes all that was written durable.
  Result<void> Sync();
  // As Log::SyncPosition.
  Result<void> SyncPosition();
  // Writes all of them, and syncs once if one of them waits: then all are
  // durable.
  Result<void> WriteAll(std::span<const DiskWrite> writes);
  // True if something that was written waits for a sync.
  bool waits() const { return waits_; }
  // What the reading half is to hear of all that was written since this was
  // asked last.
  DiskAnswer TakeAnswer() {
    return {.end = end_, .cuts = cuts_, .places = log_.TakePlaces()};
  }
  // Records a snapshot whose file is there, durably, and removes what is older
  // than is kept. One that is older than the newest only loses its file.
  Result<void> Record(const DiskRecord& record);
  // Frees disk space: syncs, and removes all snapshots but the newest and the
  // segments that only they need.
  Result<void> DropOlderSnapshots();
  // An orderly stop: all is durable, and the log says so. After a failure only
  // the files are given up.
  Result<void> Close();
  // Gives up the files as they are.
  void Abandon() { log_.Abandon(); }

  const wal::Log& log() const { return log_; }
  // The snapshots that are kept, the oldest first.
  const std::vector<EntryId>& snapshots() const { return snapshots_; }
  // The first failure, once there was one.
  const std::optional<Error>& failure() const { return failure_; }

  void AddTo(Fingerprint& fingerprint) const;
  friend bool operator==(const DiskWriter& a, const DiskWriter& b);

 private:
  // Runs `change` unless there was a failure, and remembers one.
  template <typename Change>
  Result<void> Guarded(const Change& change);
  Result<void> Install(const DiskWrite& write);
  Result<void> DropOld();

  FileSystem* files_;
  DiskWriterOptions options_;
  wal::Log log_;
  std::vector<EntryId> snapshots_;
  Index end_;  // Of the log.
  uint64_t cuts_ = 0;  // Of the last write.
  // The log is kept from here on, whatever the snapshots say.
  Index shown_from_ = kMaxIndex;
  bool waits_ = false;
  bool has_old_;  // Older snapshots may go after the next sync.
  std::optional<Error> failure_;
};

}  // namespace raft::durable

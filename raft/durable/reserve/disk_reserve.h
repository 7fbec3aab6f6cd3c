// DiskReserve: keeps enough disk space for a member to vote, commit a delete
// and compact on a full disk (docs/operations.md).
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/base/mutex.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/reserve/reserve_file.h"
#include "raft/durable/reserve/snapshot_estimate.h"
#include "raft/types.h"

namespace raft::durable {

// Reserves space for log writes and for the next snapshot in one file in the
// snapshot directory. A log on another volume gets a file of its own. Does
// nothing if options.reserve_bytes is 0 or the file system reports no space.
// Sizes are in bytes. Thread-safe; calls may wait for the disk.
class DiskReserve {
 public:
  DiskReserve(std::unique_ptr<FileSystem> files, const DiskOptions& options);

  // True if the space of the storage's volumes is monitored.
  bool IsActive();
  // Resizes the reserve to what is needed, as far as there is room. Returns
  // true if space is low: the reserve and a margin do not both fit. REQUIRES:
  // the caller has the log open, and so locked.
  bool Refill();
  // As of the last Refill: the bytes of further entries that would make space
  // low, and that would leave too little for a snapshot and a restart.
  struct Room {
    uint64_t until_low = kUnlimited;
    uint64_t until_full = kUnlimited;
  };
  Room room();
  // True if so much was logged since the last Refill that another one is due.
  bool IsRefillDue();

  // A write to `path` has failed for lack of space: frees up to `bytes` on its
  // volume. Returns false if only the part for the next start is left.
  bool Release(std::string_view path, uint64_t bytes);
  // True if the existing file `path` can be allocated up to `bytes` without
  // making space low. Returns nothing if its volume is not monitored.
  std::optional<bool> HasRoomFor(std::string_view path, uint64_t bytes);

  // `entries` are appended to the log.
  void Logged(std::span<const Entry> entries);
  // The newest snapshot is one that was loaded or received.
  void Installed(const Snapshot& snapshot);
  // The same for one whose `bytes` of data stay in its file.
  void Installed(Index index, uint64_t bytes);
  // As SaveSnapshotOfAnySize. kIo, before anything is written, if the file
  // would not leave room for the log. `files` belongs to the calling thread.
  Result<void> Save(FileSystem& files, const Snapshot& head,
                    const Pieces& data);
  // The same error for a leader's snapshot file of `bytes`. Space is then low,
  // so that the member frees what it can for the next attempt.
  Result<void> CheckRoomToReceive(Index index, uint64_t bytes);
  // The log has recorded the snapshot that Save has written.
  void Recorded(Index index);

 private:
  struct Volume {
    ReserveFile file;
    // Only the next start may use this much of the file.
    uint64_t restart_bytes = 0;
  };

  // These require `mutex_`.
  bool SharesVolume();
  Volume& VolumeOf(std::string_view path);
  uint64_t LogPart(const DiskSpace& space) const;
  uint64_t Target(const Volume& volume, const DiskSpace& space) const;
  void LimitRoom(const Volume& volume, const DiskSpace& space);
  bool Refill(Volume& volume);
  Result<void> CheckRoom(uint64_t snapshot_bytes);

  const std::unique_ptr<FileSystem> files_;
  const std::string snapshot_directory_;
  const uint64_t segment_bytes_;
  const std::optional<uint64_t> reserve_bytes_;

  Mutex mutex_{"DiskReserve"};  // Guards `files_` and everything below.
  Volume log_;
  Volume snapshots_;
  std::optional<bool> shares_volume_;  // Known once both directories exist.
  SnapshotEstimate estimate_;
  uint64_t logged_since_refill_ = 0;
  Room room_;
};

}  // namespace raft::durable

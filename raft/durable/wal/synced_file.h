// The side file `synced`: proves how far the newest segment was durable. It is
// written after each fsync and synced later, so it may lag but is never ahead.
#pragma once

#include <optional>
#include <string_view>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/wal/mark.h"

namespace raft::wal {

inline constexpr std::string_view kSyncedFile = "synced";

// Returns nothing if the file is missing or damaged: it then proves nothing.
// kIo if it cannot be read.
Result<std::optional<Place>> ReadSynced(durable::FileSystem& files,
                                        std::string_view directory);

// The writing side. A value bound to a file system, as its log is.
class SyncedFile {
 public:
  // Opens or creates the file, and stores `place` durably. On a full disk it
  // succeeds, and stays closed.
  Result<void> Open(durable::FileSystem& files, std::string_view directory,
                    const Place& place);
  bool is_open() const { return file_.has_value(); }

  // These do nothing while it is closed.
  Result<void> Write(durable::FileSystem& files, const Place& place);
  Result<void> Sync(durable::FileSystem& files);
  void Close(durable::FileSystem& files);

  friend bool operator==(const SyncedFile&, const SyncedFile&) = default;

 private:
  std::optional<durable::FileHandle> file_;
  bool dirty_ = false;
};

}  // namespace raft::wal

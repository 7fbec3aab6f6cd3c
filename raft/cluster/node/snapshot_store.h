// SnapshotStore: a log's snapshot files, for a node that restores, sends and
// receives them in pieces.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/base/mutex.h"
#include "raft/cluster/node/worker.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/snapshots/snapshot_reader.h"
#include "raft/types.h"

namespace raft {

// A file system that several threads use, one at a time.
struct LockedFiles {
  Mutex mutex{"SnapshotStore"};
  std::unique_ptr<durable::FileSystem> files;
};

// A SnapshotReader for any thread. It may outlive its store. All but head, size
// and file_bytes may wait for the disk, and so may the destructor.
class SnapshotFile : public SnapshotSource {
 public:
  SnapshotFile(std::shared_ptr<LockedFiles> files,
               std::unique_ptr<durable::SnapshotReader> reader);
  ~SnapshotFile() override;
  SnapshotFile(const SnapshotFile&) = delete;
  SnapshotFile& operator=(const SnapshotFile&) = delete;

  const Snapshot& head() const { return reader_->head(); }
  uint64_t size() const override { return reader_->data_bytes(); }
  uint64_t file_bytes() const { return reader_->file_bytes(); }
  Result<std::string_view> Next() override;
  Result<void> Verify();
  Result<std::string> ReadRaw(uint64_t offset, uint64_t bytes);

 private:
  const std::shared_ptr<LockedFiles> files_;
  std::unique_ptr<durable::SnapshotReader> reader_;
};

using SnapshotFilePtr = std::shared_ptr<SnapshotFile>;

class SnapshotStore {
 public:
  // Fails if the disk cannot take the file of the snapshot at an index.
  using RoomCheck = std::function<Result<void>(Index, uint64_t file_bytes)>;

  // `worker` runs the node's calls that wait for the disk.
  SnapshotStore(std::unique_ptr<durable::FileSystem> files,
                std::string directory, uint64_t chunk_bytes, Worker& worker,
                RoomCheck check_room);
  // Closes a file that was only partly received. The next start removes it.
  ~SnapshotStore();

  // A snapshot with more data than this is never loaded into memory.
  uint64_t chunk_bytes() const { return chunk_bytes_; }
  Worker& worker() { return worker_; }

  // These may wait for the disk. `end` identifies a snapshot. A missing file
  // gives kBadBytes, as a damaged one does.
  Result<SnapshotFilePtr> Open(EntryId end);
  Result<SnapshotPtr> Load(EntryId end);
  // Writes a part of a snapshot file of `file_bytes` that is being received.
  // Offset 0 begins the file, if it has room. REQUIRES: the previous one was
  // finished or discarded.
  Result<void> Receive(EntryId end, uint64_t file_bytes, uint64_t offset,
                       std::string_view bytes);
  // Syncs and verifies that file. kBadBytes if it is not the snapshot `end`.
  Result<SnapshotFilePtr> Finish(EntryId end);
  // Receive and Finish, for a snapshot that has arrived in one message.
  Result<SnapshotFilePtr> ReceiveWhole(const Snapshot& snapshot);
  // Removes a received file, if it is there.
  void Discard(EntryId end);

  // These are called in the node's loop, and never wait.
  // The core has accepted the head of the received `file`.
  void Accept(SnapshotFilePtr file);
  // Returns the size of the data if `head` was accepted. The log then renames
  // the received file, instead of writing one.
  std::optional<uint64_t> AcceptedBytes(const Snapshot& head) const;
  // Returns the file of the accepted snapshot at `index`, or null. Discards the
  // files of older ones.
  SnapshotFilePtr TakeAccepted(Index index);
  // Lets the worker close `file`.
  void Release(SnapshotFilePtr file);

 private:
  std::string ReceivedPath(EntryId end) const;
  // REQUIRES for these: the mutex of `files_` is held.
  Error ExplainFailure(EntryId end, const Error& error);
  Result<SnapshotFilePtr> OpenPath(const std::string& path);
  void CloseReceived();

  const std::shared_ptr<LockedFiles> files_;
  const std::string directory_;
  const uint64_t chunk_bytes_;
  Worker& worker_;
  const RoomCheck check_room_;
  // Guarded by the mutex of `files_`, as are the next two.
  std::optional<durable::FileHandle> received_;
  EntryId received_end_;
  uint64_t unsynced_bytes_ = 0;
  std::map<Index, SnapshotFilePtr> accepted_;  // The loop's.
};

}  // namespace raft

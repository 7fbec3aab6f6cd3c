// DiskLog: a LogStore whose log and snapshots are files.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/lean_view.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/room_meter.h"
#include "raft/cluster/node/snapshot_store.h"
#include "raft/cluster/node/worker.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/disk_storage/disk_appender.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/disk_storage/disk_write.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/reserve/disk_reserve.h"
#include "raft/raw_node.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace raft {

// The loop has the view. An append thread has the writer, and syncs once for
// all that has come meanwhile; a reader thread brings back what is not in
// memory: old entries, and the data of the snapshot. Disk space is reserved in
// advance (docs/operations.md).
class DiskLog : public LogStore {
 public:
  // Makes a file system for one thread.
  using MakeFiles = std::function<std::unique_ptr<durable::FileSystem>()>;

  // Opens what is there, or makes a log if there is nothing at
  // options.log_directory. What DiskStorage says. A new log is born with
  // `founders`, which are those of NodeOptions; without them the node writes
  // its own. `executor` supplies the workers, time and randomness.
  static Result<std::unique_ptr<DiskLog>> Open(
      durable::DiskOptions options, const MakeFiles& make_files,
      std::span<const Peer> founders = {},
      Executor& executor = ThreadExecutor());
  // Waits for the disk.
  ~DiskLog() override;

  // What an operator should know of the log as it was found, in lines.
  const std::vector<std::string>& warnings() const { return warnings_; }
  // The size of the torn tail that Open removed, or 0.
  uint64_t torn_bytes() const { return appender_.writer().log().torn_bytes(); }

  void Start(Worker& loop, Written written) override;
  const Storage& view() const override { return view_; }
  Result<void> Write(const SnapshotPtr& snapshot,
                     std::span<const Entry> entries,
                     const HardState* hard_state, bool waits) override;
  void Turn(Index applied, bool outdated) override;
  Result<SnapshotPtr> Save(Snapshot head,
                           const StateMachine::Pieces& data) override;
  void Compact(const SnapshotPtr& snapshot, uint64_t keep) override;
  SnapshotStore* StreamSnapshots() override;
  bool low_on_space() const override { return low_on_space_; }
  LogRoom room() const override { return room_.room(); }
  std::string_view store_problem() const override;
  bool keeps_identity() const override { return true; }
  std::optional<std::string> identity() const override { return identity_; }
  Result<void> SaveIdentity(std::string bytes) override;
  Result<void> Stop(std::chrono::steady_clock::time_point deadline) override;

 private:
  // One for each thread: that of the writer, the loop, the reader, and whoever
  // saves snapshots.
  struct Files {
    std::unique_ptr<durable::FileSystem> writer;
    std::unique_ptr<durable::FileSystem> view;
    std::unique_ptr<durable::FileSystem> reader;
    std::unique_ptr<durable::FileSystem> snapshots;
    // `writer` and `snapshots` draw on it.
    std::shared_ptr<durable::DiskReserve> reserve;
  };

  DiskLog(Files files, std::string snapshot_directory,
          durable::DiskHalves halves, std::vector<std::string> warnings,
          std::optional<std::string> identity, Executor& executor);
  Result<void> OpenStore(std::unique_ptr<durable::FileSystem> files,
                         uint64_t chunk_bytes);
  void ReadSnapshot(EntryId end);
  // In the loop: the view has taken the result of a background read.
  void ReportRead(const Result<void>& taken);
  // In the reader thread.
  Result<SnapshotPtr> LoadToSend(EntryId end);
  // In the append thread: gives a received file its name.
  void AdoptReceived(durable::DiskWrite& write);
  // In the append thread.
  void Answer(durable::DiskAnswer answer);
  // In the append thread: refills the reserve and sets `low_on_space_`.
  void CheckSpace();
  void SetSpace(bool low);
  // In the append thread.
  void SyncPosition();
  // In the loop: forgets the entries that were kept before the snapshot.
  void DropKeptLog();
  void Record(durable::DiskRecord record, bool may_drop_kept_log);
  // In the append thread.
  void DiscardFailedSaves(Index recorded);
  // In the append or the reader thread: stops the node.
  void ReportFailure(const Error& error);

  Executor& executor_;
  const Files files_;
  const std::string snapshot_directory_;
  const std::vector<std::string> warnings_;
  const std::optional<std::string> identity_;
  // The append thread's. After it is set, nothing more is written.
  std::optional<Error> append_failure_;
  bool closed_ = false;             // The append thread's.
  LeanView view_;                   // The loop's.
  durable::DiskAppender appender_;  // The append thread's.
  Worker* loop_ = nullptr;
  Written written_;
  std::atomic<bool> low_on_space_ = false;
  std::atomic<bool> lacks_position_ = appender_.writer().log().lacks_position();
  std::chrono::nanoseconds next_position_sync_{0};  // The append thread's.
  RoomMeter room_;
  uint64_t added_bytes_ = 0;  // The append thread's total of `room_`.
  std::atomic<bool> space_check_posted_ = false;
  std::chrono::nanoseconds next_space_check_{0};  // The loop's.
  Index applied_ = 0;                             // The loop's.
  // The append thread's: DropKeptLog would forget entries.
  bool may_drop_kept_log_ = false;
  std::unique_ptr<SnapshotStore> store_;
  bool streams_ = false;  // StreamSnapshots was called.
  // The append thread's: snapshots whose files may exist, by index.
  std::map<Index, EntryId> failed_saves_;
  Worker append_;
  Worker reader_;
};

}  // namespace raft

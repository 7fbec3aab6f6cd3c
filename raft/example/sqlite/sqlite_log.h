// SqliteLog: a raft::LogStore in a SQLite database.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "raft/cluster/node/log_store.h"
#include "raft/example/sqlite/database.h"
#include "raft/storage/memory_storage.h"

namespace sqlite_example {

// The node reads a copy in memory, which includes the newest snapshot. A worker
// repeats each change in the database, and commits once per round.
class SqliteLog final : public raft::LogStore {
 public:
  static raft::Result<std::unique_ptr<raft::LogStore>> Open(
      const Location& location, raft::Executor& executor);

  void Start(raft::Worker& loop, Written written) override;
  const raft::Storage& view() const override { return view_; }
  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* hard_state,
                           bool waits) override;
  raft::Result<raft::SnapshotPtr> Save(
      raft::Snapshot head, const raft::StateMachine::Pieces& data) override;
  void Compact(const raft::SnapshotPtr& snapshot, uint64_t keep) override;
  bool keeps_identity() const override { return true; }
  std::optional<std::string> identity() const override { return identity_; }
  raft::Result<void> SaveIdentity(std::string bytes) override;
  raft::Result<void> Stop(
      std::chrono::steady_clock::time_point deadline) override;

 private:
  SqliteLog(const Location& location, raft::Executor& executor);
  // Runs `change` in the worker, inside the round's transaction.
  void Enqueue(std::function<void()> change);
  void EndRound();

  raft::MemoryStorage view_;
  std::string identity_;
  raft::Worker* loop_ = nullptr;
  Written written_;
  // After Start, only the worker uses these.
  Database database_;
  size_t waiting_ = 0;         // Writes with `waits` in this round.
  raft::Result<void> status_;  // Nothing is written after an error.
  raft::Worker writer_;        // Last, so that it ends first.
};

}  // namespace sqlite_example

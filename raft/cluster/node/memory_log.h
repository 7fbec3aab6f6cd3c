// MemoryLog: a LogStore that forgets all when it ends.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <utility>

#include "raft/base/error.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/worker.h"
#include "raft/cluster/state_machine.h"
#include "raft/storage/memory_storage.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace raft {

// For tests and for what need not outlive its process. Each write is taken for
// durable at once.
class MemoryLog : public LogStore {
 public:
  MemoryLog() = default;
  // Begins with what `storage` holds.
  explicit MemoryLog(MemoryStorage storage);

  void Start(Worker& loop, Written written) override {
    loop_ = &loop;
    written_ = std::move(written);
  }
  const Storage& view() const override { return storage_; }
  const MemoryStorage& storage() const { return storage_; }
  Result<void> Write(const SnapshotPtr& snapshot,
                     std::span<const Entry> entries,
                     const HardState* hard_state, bool waits) override;
  Result<SnapshotPtr> Save(Snapshot head,
                           const StateMachine::Pieces& data) override;
  void Compact(const SnapshotPtr& snapshot, uint64_t keep) override;
  bool is_volatile() const override { return true; }
  Result<void> Stop(
      std::chrono::steady_clock::time_point /*deadline*/) override {
    return {};
  }

 private:
  MemoryStorage storage_;
  Worker* loop_ = nullptr;
  Written written_;
};

}  // namespace raft

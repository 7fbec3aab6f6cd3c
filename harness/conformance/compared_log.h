// ComparedLog: a LogStore that repeats its calls on a MemoryLog and a
// MemoryStorage, so that the reads of all three can be compared.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "harness/world/random.h"
#include "raft/base/error.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace harness::conformance {

// Its functions fail the check at a difference. The two copies begin at Start,
// with what the store shows then. At most one Save may await its Compact.
class ComparedLog final : public raft::LogStore {
 public:
  explicit ComparedLog(std::unique_ptr<raft::LogStore> store)
      : store_(std::move(store)) {}

  // Makes random reads. REQUIRES: the store has started, and its disk works.
  void CompareReads(Random& random) const;

  void Start(raft::Worker& loop, Written written) override;
  const raft::Storage& view() const override { return store_->view(); }
  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* hard_state,
                           bool waits) override;
  void Turn(raft::Index applied, bool outdated) override;
  raft::Result<raft::SnapshotPtr> Save(
      raft::Snapshot head, const raft::StateMachine::Pieces& data) override;
  void Compact(const raft::SnapshotPtr& snapshot, uint64_t keep) override;
  bool keeps_identity() const override { return store_->keeps_identity(); }
  std::optional<std::string> identity() const override {
    return store_->identity();
  }
  raft::Result<void> SaveIdentity(std::string bytes) override {
    return store_->SaveIdentity(std::move(bytes));
  }
  raft::Result<void> Stop(
      std::chrono::steady_clock::time_point deadline) override;

 private:
  const std::unique_ptr<raft::LogStore> store_;
  raft::MemoryStorage model_;
  std::unique_ptr<raft::MemoryLog> memory_;
  raft::SnapshotPtr saved_in_memory_;
  raft::Snapshot saved_;  // With its data, for the model.
  raft::Index applied_ = 0;
  size_t waiting_in_memory_ = 0;
};

}  // namespace harness::conformance

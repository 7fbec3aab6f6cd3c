// SlowSnapshots: a storage whose snapshot is temporarily unavailable.
#pragma once

#include <cstdint>
#include <utility>

#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace harness {

// Wraps another storage. Each snapshot becomes available at the first tick
// after the node has asked for it.
class SlowSnapshots final : public raft::Storage {
 public:
  // `inner` must outlive this.
  explicit SlowSnapshots(const raft::Storage& inner) : inner_(&inner) {}
  SlowSnapshots(const SlowSnapshots& other, const raft::Storage& inner)
      : inner_(&inner), wanted_(other.wanted_), loaded_(other.loaded_) {}

  raft::Result<raft::InitialState> Load() const override;
  raft::Result<void> Entries(raft::Index low, raft::Index high,
                             uint64_t max_bytes,
                             raft::EntryList& entries) const override;
  raft::Result<raft::Term> TermAt(raft::Index index) const override;
  raft::Index FirstIndex() const override { return inner_->FirstIndex(); }
  raft::Index LastIndex() const override { return inner_->LastIndex(); }
  // Panics if the node retries in a loop within one action.
  raft::Result<raft::SnapshotPtr> Snapshot() const override;

  void Tick() { arrived_ = std::exchange(loaded_, wanted_) != wanted_; }
  // Returns true if a snapshot has become available in this action.
  bool EndAction() {
    refusals_ = 0;
    return std::exchange(arrived_, false);
  }
  void AddTo(raft::Fingerprint& fingerprint) const;

 private:
  const raft::Storage* inner_;
  mutable raft::Index wanted_ = 0;  // The snapshot that was last asked for.
  raft::Index loaded_ = 0;          // The snapshot that is available.
  mutable uint64_t refusals_ = 0;   // In this action.
  bool arrived_ = false;            // In this action.
};

}  // namespace harness

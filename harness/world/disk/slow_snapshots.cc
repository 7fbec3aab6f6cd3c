#include "harness/world/disk/slow_snapshots.h"

#include "raft/base/check.h"

namespace harness {

raft::Result<raft::InitialState> SlowSnapshots::Load() const {
  return inner_->Load();
}

raft::Result<void> SlowSnapshots::Entries(raft::Index low, raft::Index high,
                                          uint64_t max_bytes,
                                          raft::EntryList& entries) const {
  return inner_->Entries(low, high, max_bytes, entries);
}

raft::Result<raft::Term> SlowSnapshots::TermAt(raft::Index index) const {
  return inner_->TermAt(index);
}

raft::Result<raft::SnapshotPtr> SlowSnapshots::Snapshot() const {
  // Far more than one attempt for each peer and broadcast.
  constexpr uint64_t kRefusalsMax = 10000;
  raft::Result<raft::SnapshotPtr> snapshot = inner_->Snapshot();
  if (!snapshot || (*snapshot)->index == loaded_) return snapshot;
  wanted_ = (*snapshot)->index;
  ++refusals_;
  RAFT_CHECK(refusals_ <= kRefusalsMax,
             "the node keeps asking for the unavailable snapshot at index {}",
             wanted_);
  return raft::Fail(raft::ErrorCode::kSnapshotTemporarilyUnavailable);
}

void SlowSnapshots::AddTo(raft::Fingerprint& fingerprint) const {
  fingerprint.Add(wanted_);
  fingerprint.Add(loaded_);
}

}  // namespace harness

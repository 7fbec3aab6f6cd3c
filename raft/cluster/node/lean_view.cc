#include "raft/cluster/node/lean_view.h"

#include "raft/base/check.h"
#include "raft/types.h"

namespace raft {

LeanView::LeanView(durable::DiskView view)
    : DiskView(std::move(view)), kept_(*DiskView::Snapshot()) {
  Borrow(kept_);
}

EntryId LeanView::end() const {
  const SnapshotPtr shown = *DiskView::Snapshot();
  return {.term = shown->term, .index = shown->index};
}

Result<SnapshotPtr> LeanView::Snapshot() const {
  const SnapshotPtr shown = *DiskView::Snapshot();
  if (shown->index == 0) return shown;
  if (load_first_ && kept_ != nullptr && kept_->index == shown->index) {
    Result<SnapshotPtr> loaded = load_first_();
    if (!loaded) return loaded;
    lent_ = kept_ = *std::move(loaded);
  }
  load_first_ = nullptr;
  const SnapshotPtr whole = lent_.lock();
  if (whole != nullptr && whole->index == shown->index) {
    given_ = true;
    return whole;
  }
  wanted_ = true;
  return Fail(ErrorCode::kSnapshotTemporarilyUnavailable);
}

void LeanView::Borrow(const SnapshotPtr& whole) {
  RAFT_CHECK(whole != nullptr && whole->index >= end().index,
             "the replacement for the snapshot at index {} is null or older",
             end().index);
  lent_ = whole;
  wanted_ = false;
  if (whole->index == 0) return;
  raft::Snapshot head = *whole;
  head.data = {};
  // In place of the one that ends there, and nothing is forgotten for it.
  Compact(std::make_shared<const raft::Snapshot>(std::move(head)), kUnlimited);
}

void LeanView::Rest() {
  const bool given = std::exchange(given_, false);
  if (given || (kept_ != nullptr && kept_->index != end().index)) {
    kept_ = nullptr;
  }
}

std::optional<EntryId> LeanView::TakeWantedSnapshot() {
  if (!wanted_ || being_read_) return std::nullopt;
  being_read_ = true;
  return end();
}

Result<void> LeanView::TakeSnapshot(const EntryId& end,
                                    const Result<SnapshotPtr>& snapshot) {
  RAFT_CHECK(being_read_, "read the snapshot at index {} without a request",
             end.index);
  being_read_ = false;
  if (end != this->end()) return {};
  wanted_ = false;
  if (!snapshot) return std::unexpected(snapshot.error());
  RAFT_CHECK((*snapshot)->index == end.index,
             "read the snapshot at index {}, expected {}", (*snapshot)->index,
             end.index);
  kept_ = *snapshot;
  lent_ = kept_;
  given_ = false;
  return {};
}

}  // namespace raft

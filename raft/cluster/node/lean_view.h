// LeanView: what a node reads of its disk, without the data of its snapshot.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_view.h"
#include "raft/types.h"

namespace raft {

// The state machine has in memory what its snapshot says, so the data of that
// stays in its file. Who lags is sent what another thread reads there:
//
//   while (auto end = view.TakeWantedSnapshot()) {
//     auto snapshot = durable::LoadSnapshot(files, directory, *end);
//     view.TakeSnapshot(*end, snapshot);  // If that fails, stop the node.
//     node.ResumeReplication();
//   }
//
// Single-threaded, as DiskView.
class LeanView : public durable::DiskView {
 public:
  // The snapshot of `view` is there until Rest: the node starts from it.
  explicit LeanView(durable::DiskView view);

  // kSnapshotTemporarilyUnavailable if its data is in the file only; then that
  // is wanted.
  Result<SnapshotPtr> Snapshot() const override;

  // The snapshot that the view began with has no data: the first call of
  // Snapshot gets it from `load`. Null: it is shown as it is.
  void LoadFirstBy(std::function<Result<SnapshotPtr>()> load) {
    load_first_ = std::move(load);
  }

  // The snapshot that is shown is `whole`, which is in memory as long as
  // somebody else holds it: the appender does until its file is there. Before
  // that nothing is to be read there, whoever wanted the one before it.
  void Borrow(const SnapshotPtr& whole);
  // Forgets a snapshot that was asked for, or is no longer the newest. Who got
  // it still has it.
  void Rest();

  // Where the snapshot ends that is to be read. It is handed out once, until it
  // was taken.
  std::optional<EntryId> TakeWantedSnapshot();
  // Takes what was read, and has it until it was asked for again. Why it could
  // not be, unless there is a newer one.
  Result<void> TakeSnapshot(const EntryId& end,
                            const Result<SnapshotPtr>& snapshot);

 private:
  EntryId end() const;

  mutable std::function<Result<SnapshotPtr>()> load_first_;
  mutable SnapshotPtr kept_;                          // For who will ask.
  mutable std::weak_ptr<const raft::Snapshot> lent_;  // Whoever has it.
  mutable bool given_ = false;               // Somebody has asked for kept_.
  mutable bool wanted_ = false;
  bool being_read_ = false;
};

}  // namespace raft

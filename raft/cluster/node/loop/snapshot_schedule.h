// SnapshotSchedule: decides when a node makes a snapshot or a checkpoint
// (durable_state.h), and compacts the log afterwards.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/log_sizes.h"
#include "raft/cluster/node/loop/apply_pipeline.h"
#include "raft/cluster/node/loop/log_retention.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/cluster/node/loop_state.h"
#include "raft/cluster/node/save_picture.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class SnapshotSchedule {
 public:
  // The references outlive it. `on_saved` gets the outcome of each snapshot
  // before the log is compacted, and may stop the node.
  SnapshotSchedule(const LoopContext& loop, ApplyPipeline& apply,
                   std::function<void(const Result<SavedSnapshot>&)> on_saved)
      : loop_(loop), apply_(apply), on_saved_(std::move(on_saved)) {}

  void OnApplied(const Batch& batch);
  // The state machine gets a snapshot with `bytes` of data.
  void OnRestore(Index index, uint64_t bytes);
  // The file of the newest snapshot is damaged, and a peer needs it.
  void OnDamaged(const Error& error);
  void CountReceived() { ++counts_.received; }
  void OnContact(NodeId peer) { retention_.OnContact(peer); }
  void Tick();
  // Returns false for a kSnap that must wait for a newer snapshot.
  bool MaySend(const Message& message);
  // Reports those to the core as failed.
  void ReportUnnamed();
  // True if a snapshot is due or wanted, and Make may begin it.
  bool IsReady() const;
  void Make(uint64_t bytes_max);
  // `call` waits for a snapshot that reaches `index`.
  void Request(CallId call, Index index) { requests_[call] = index; }
  void EndRequests();

  LogRetention& retention() { return retention_; }
  // Why a peer does not catch up, as of the last tick; otherwise empty.
  const std::string& problem() const { return problem_; }
  // True if that problem is a peer that needs one snapshot after another.
  bool reports_loop() const { return !reports_failure_ && !problem_.empty(); }
  // The end of the newest snapshot.
  const Index& newest() const { return snapshot_; }
  uint64_t bytes() const { return newest_is_checkpoint_ ? 0 : snapshot_bytes_; }
  const SnapshotCounts& counts() const { return counts_; }
  uint64_t AppliedBytesAfter(Index index) const {
    return applied_sizes_.BytesAfter(index);
  }
  bool taking_picture() const { return taking_picture_; }
  // True while it makes a snapshot that a peer waits for.
  bool making_wanted() const { return making_wanted_; }

 private:
  bool IsSnapshotDue() const;
  bool IsRequested() const;
  bool NeedsFullSnapshot() const;
  bool IsCheckpointDue() const;
  void AdvanceCheckpoint(const Batch& batch);
  // In the apply thread. Returns false if the node stops instead.
  bool FlushStateOnDisk();
  void Saved(const Result<SavedSnapshot>& saved);
  void BackOff(const Error& error);

  const LoopContext& loop_;
  ApplyPipeline& apply_;
  const std::function<void(const Result<SavedSnapshot>&)> on_saved_;
  LogSizes applied_sizes_;  // Of applied entries that are still in the log.
  LogRetention retention_{loop_, applied_sizes_};
  bool making_snapshot_ = false;
  bool taking_picture_ = false;   // Its first step, in the apply thread.
  bool snapshot_wanted_ = false;  // The newest one does not name a member.
  bool making_wanted_ = false;
  std::vector<NodeId> unnamed_;  // A snapshot for them does not name them.
  Index snapshot_ = 0;
  bool newest_is_damaged_ = false;
  Index tried_ = 0;              // Where the last one was begun.
  uint64_t tried_tick_ = 0;      // When it was begun.
  uint64_t snapshot_bytes_ = 0;  // Of the newest full one's data.
  SnapshotCounts counts_;
  std::map<CallId, Index> requests_;
  std::string problem_;
  bool reports_failure_ = false;

  // Of the snapshots that peers wait for, in a row and in this leadership.
  struct Failures {
    uint64_t count = 0;
    uint64_t retry_tick = 0;
    std::string last = {};
  };
  Failures failures_;

  // For a state machine on disk.
  EntryId applied_;  // The end of the last batch, and its members.
  ConfState applied_members_;
  PictureAt checkpoint_;  // The newest one that could be made.
  Index checkpoint_tried_ = 0;
  bool size_is_limited_ = false;  // Of full snapshots.
  bool making_checkpoint_ = false;
  bool newest_is_checkpoint_ = false;
};

}  // namespace raft

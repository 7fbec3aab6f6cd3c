// ApplyPipeline: hands committed entries and snapshots to the apply thread, and
// ends the calls that wait for their results.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/identity_keeper.h"
#include "raft/cluster/node/loop/apply_queue.h"
#include "raft/cluster/node/loop/disk_health.h"
#include "raft/cluster/node/loop/loop_context.h"
#include "raft/cluster/node/snapshot_store.h"
#include "raft/cluster/state_machine.h"
#include "raft/driver.h"
#include "raft/quorum/joint.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class ApplyPipeline {
 public:
  // The references outlive it. `finish` is called for each applied batch,
  // before its last calls end.
  ApplyPipeline(const LoopContext& loop, StateMachine& machine,
                IdentityKeeper& identity,
                std::function<void(const Batch&)> finish)
      : loop_(loop),
        machine_(machine),
        identity_(identity),
        finish_(std::move(finish)),
        commit_at_start_(
            loop.log.view().Load().value_or(InitialState()).hard_state.commit) {
  }

  // Hands out the committed entries that may go. `others_use_machine` is true
  // while the apply thread has a query or takes a snapshot.
  void HandOut(Effects& effects, bool others_use_machine);
  // As in Effects, during HandOut.
  bool Accepts(const Entry& entry, const ConfChangeV2& change);
  void ChangeFailed(const Error& error);
  // `file`, unless it is null, has the data. The apply thread gets one snapshot
  // at a time, and only the newest one waits for it.
  void Restore(const SnapshotPtr& snapshot, SnapshotFilePtr file);
  // True while one waits. A query must not overtake it.
  bool holds_snapshot() const { return next_snapshot_ != nullptr; }
  // The apply thread finishes its current call, and drops the rest.
  void Stop() { signals_.stopped = true; }
  ApplyProgress Progress(bool querying) const;
  // The log's oldest write is durable. Returns false if it is the driver's.
  bool TakeOwnWrite();
  size_t own_writes() const { return held_ ? 1 : 0; }

  bool restoring() const { return restoring_ > 0; }
  // True while the apply thread has a membership change.
  bool changing() const { return last_change_ > loop_.driver.applied(); }
  // No entry after this index that was handed out has changed the voters. The
  // initial members count as no change. A member applies the entry at this
  // index only after its commit is durable.
  Index voters_changed_at() const { return voters_changed_at_; }
  const DigestHistory& digests() const { return signals_.digests; }
  ApplyQueue& queue() { return queue_; }
  // Only the apply thread uses it.
  Applier& applier() { return applier_; }

 private:
  // A batch that begins with a refused change or with a change of the voters,
  // until the refusal or the commit index is durable.
  struct Held {
    Batch batch;
    size_t earlier_writes = 0;
  };

  bool NextIsChange() const;
  void Post(Batch batch);
  bool ChangesVoters(const Entry& entry) const;
  Result<void> StoreChange(Index index, bool is_refused);
  void Applied(const Batch& batch, size_t first,
               Result<std::vector<std::string>> answers);

  const LoopContext& loop_;
  StateMachine& machine_;
  IdentityKeeper& identity_;
  const std::function<void(const Batch&)> finish_;
  const Index commit_at_start_;                               // It is durable.
  SnapshotStore* const store_ = loop_.log.StreamSnapshots();  // May be null.
  ApplySignals signals_;
  Applier applier_{machine_, loop_.durable.index.value_or(0), &signals_};
  ApplyQueue queue_{loop_.workers.loop, loop_.workers.apply,
                    loop_.options.result_bytes_max};
  // The batches and the snapshots that the apply thread has.
  size_t batches_out_ = 0;
  size_t restoring_ = 0;
  SnapshotPtr next_snapshot_;
  SnapshotFilePtr next_file_;
  std::optional<MembershipChange> change_;  // Of the batch that is handed out.
  Index last_change_ = 0;                   // That was handed out.
  Index voters_changed_at_ = 0;
  JointVoters voters_before_;        // Of `change_`.
  bool must_store_refusal_ = false;  // Of `change_`.
  std::optional<Held> held_;
};

}  // namespace raft

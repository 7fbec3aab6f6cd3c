// Applier: a state machine and its place in the log.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/digest_history.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace raft {

// Entries that are applied together. A membership change is the first of its
// batch (raft/driver.h).
struct Batch {
  std::vector<Entry> entries;
  std::optional<MembershipChange> change;  // What came of the first one.
  ConfState members;                       // At every entry.
};

// A picture of the state machine, and where it was taken.
struct PictureAt {
  StateMachine::Picture picture;
  EntryId place;
  ConfState members;
};

// What the loop and the apply thread tell each other in the middle of a batch.
struct ApplySignals {
  std::atomic<Index> applied = 0;
  std::atomic<uint64_t> queries = 0;  // That have returned.
  std::atomic<bool> stopped = false;  // No further entry is to be applied.
  DigestHistory digests;
};

// Single-threaded: it belongs to the apply thread.
class Applier {
 public:
  // The state already has the entries up to `durable`. They and older snapshots
  // only advance the place. `signals`, if any, outlive it.
  explicit Applier(StateMachine& machine, Index durable = 0,
                   ApplySignals* signals = nullptr)
      : machine_(&machine), signals_(signals), state_index_(durable) {}

  // Returns an answer for each entry. After an error, of this or of Install,
  // there is no state that anything could follow on: each call says it again.
  Result<std::vector<std::string>> Apply(const Batch& batch) {
    return Apply(batch, 0, kUnlimited);
  }
  // The same from the entry at position `first` on, until the answers have at
  // least `bytes_max` together.
  Result<std::vector<std::string>> Apply(const Batch& batch, size_t first,
                                         uint64_t bytes_max);
  // Restores a snapshot that is newer than the state.
  // `data`, if any, stands in for the snapshot's own.
  Result<void> Install(const Snapshot& snapshot,
                       SnapshotSource* data = nullptr);
  // Makes a state on disk durable, and checks the index that it then reports.
  Result<void> Flush();
  std::string Query(std::string_view question) {
    std::string result = machine_->Query(question);
    if (signals_ != nullptr) ++signals_->queries;
    return result;
  }
  PictureAt TakePicture() {
    return {machine_->TakePicture(), place_, members_};
  }
  // Records that the state machine has thrown, which leaves its state unknown.
  void SetFailure(const Error& error) { failure_ = error; }
  // After a failure or a stop, the state machine is neither queried nor
  // snapshotted.
  bool failed() const { return failure_.has_value() || stopped(); }
  // The last entry that was applied.
  const EntryId& place() const { return place_; }

 private:
  bool stopped() const { return signals_ != nullptr && signals_->stopped; }
  void Advance(EntryId place, const ConfState& members);

  StateMachine* machine_;
  ApplySignals* signals_;
  Index state_index_;  // Of the last entry or snapshot in the state.
  std::optional<Error> failure_;
  EntryId place_;
  ConfState members_;
};

}  // namespace raft

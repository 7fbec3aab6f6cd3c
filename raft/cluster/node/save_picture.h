// Saves the state machine's snapshot, unless it could not be loaded again.
#pragma once

#include <cstdint>

#include "raft/base/error.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace raft {

struct SavedSnapshot {
  SnapshotPtr snapshot;  // As LogStore::Save has returned it.
  uint64_t data_bytes = 0;
};

// Returns the data of `picture`, which outlives the result.
StateMachine::Pieces PiecesOf(const StateMachine::Picture& picture);
// Returns the snapshot of `taken` without its data.
Snapshot HeadOf(const PictureAt& taken);

// Called in the snapshot thread. kBadState if the data exceeds `bytes_max`. If
// the state machine throws, `log` cleans up as after an error, and the
// exception then propagates.
Result<SavedSnapshot> SavePicture(LogStore& log, const PictureAt& taken,
                                  uint64_t bytes_max);

}  // namespace raft

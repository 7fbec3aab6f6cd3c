// What the two halves of a storage on a disk say to one another, by value, so
// that each may belong to another thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/wal/entry_places.h"
#include "raft/durable/wal/record_data.h"
#include "raft/types.h"

namespace raft::durable {

// What DiskView::Prepare makes of an Effects::Write (raft/driver.h), for
// DiskWriter::Write.
struct DiskWrite {
  SnapshotPtr snapshot = nullptr;  // Replaces the log; null: none.
  // The entry that the snapshot ends with, if more follows on it in the log: it
  // is written again, which cuts that off.
  std::optional<Entry> covered = {};
  EntryList entries = {};
  std::optional<HardState> hard_state = {};
  // Nobody may be answered before it is durable.
  bool waits = true;
  // How many writes, this one included, have replaced what was shown before.
  uint64_t cuts = 0;
  // Why it cannot be written, if `covered` could not be read back.
  std::optional<Error> failure = {};
  // The snapshot's file is durable already, and `snapshot` may lack the data.
  bool snapshot_saved = false;
};

// What a DiskAppender says of what was written, for DiskView::Hear.
struct DiskAnswer {
  // How many more of the oldest writes that wait are durable, or why the node
  // cannot go on.
  Result<size_t> durable = 0;
  Index end = 0;      // Where the log ends.
  uint64_t cuts = 0;  // Of the last write.
  std::vector<wal::EntryPlace> places;
};

// What DiskView::Compact has made of a snapshot of the state machine, for
// DiskWriter::Record.
struct DiskRecord {
  wal::SnapshotRecord snapshot;  // Its file is there.
  Index first = 0;               // The first entry that is still shown.
};

}  // namespace raft::durable

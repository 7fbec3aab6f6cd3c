// A snapshot that is recorded behind the entries that follow on it.
//
// Of a Ready that has both, etcd's raftexample saves the entries and the state
// first. Until the snapshot's record is read, its log seems to have a gap.
#pragma once

#include <optional>

#include "raft/durable/wal/segment_reader.h"
#include "raft/types.h"

namespace raft::wal {

// `rest` has just read the entry `first`. Returns the record of the snapshot
// that ends right before that entry, if it stands in the same segment behind
// nothing but the next entries and one state.
std::optional<SegmentRecord> LateSnapshot(Index first, SegmentReader rest);

}  // namespace raft::wal

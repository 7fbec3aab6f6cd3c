// A snapshot that is recorded behind the entries that follow on it.
//
// Of a Ready that has both, etcd's raftexample saves the entries and the state
// first. Until the snapshot's record is read, its log seems to have a gap, or
// to continue old entries that the snapshot replaces.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "raft/durable/wal/contents.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/types.h"

namespace raft::wal {

// What follows a run of consecutive entries.
struct RunEnd {
  uint64_t offset = 0;  // Where the run's last entry ends in its segment.
  Index commit = 0;     // Of the state directly after the run; 0: none.
  // The snapshot record directly after the run and that state.
  std::optional<SegmentRecord> snapshot = {};
  bool in_next_segment = false;  // Where `snapshot` is.
};

// Returns a reader of the next segment, given the checksum at its start;
// nothing if there is no such segment.
using NextSegment = std::function<std::optional<SegmentReader>(uint32_t crc)>;

// `rest` has just read the entry `first`. Reads on to the end of its run, and
// past the head of the next segment if the run and its state end this one.
RunEnd FindRunEnd(Index first, SegmentReader rest,
                  const NextSegment& next_segment);

// `rest` has just read the entry `first`. Returns the record of the snapshot
// that ends right before that entry, if it stands in the same segment behind
// nothing but the next entries and one state.
std::optional<SegmentRecord> LateSnapshot(Index first, SegmentReader rest);

// Adds the records of a log to its contents, and each late snapshot before the
// entries that follow on it.
class LateSnapshots {
 public:
  // The next records are in the segment with this sequence number.
  void Enter(uint64_t sequence) {
    sequence_ = sequence;
    run_end_ = {};
  }
  // `reader` has just read `record`. Adds the late snapshot that precedes the
  // record, if any. Returns false if `record` itself was added in that way.
  bool Prepare(const SegmentRecord& record, const SegmentReader& reader,
               const NextSegment& next_segment, Contents& contents);

 private:
  uint64_t sequence_ = 0;
  RunEnd run_end_;  // Of the last run that was read ahead.
  // Sequence and offset of the snapshot record that was added before its turn.
  std::optional<std::pair<uint64_t, uint64_t>> added_;
};

}  // namespace raft::wal

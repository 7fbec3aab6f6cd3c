// What is in the directory of a log.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/types.h"

namespace raft::wal {

// The files of a log, by what they are.
struct Directory {
  std::vector<SegmentName> segments;     // By sequence, all that are there.
  std::optional<SegmentName> tail;       // What `tail` names, if it is there.
  bool tail_is_damaged = false;          // It is there, and names nothing.
  std::vector<std::string> left_overs;   // A crash's, of no use to anybody.
  std::vector<std::string> others;       // Not the log's: left alone.
};

// kIo if it cannot be read, kBadBytes if it holds no segment.
Result<Directory> ReadDirectory(durable::FileSystem& files,
                                std::string_view path);

// The temporary name of the first segment of log `number`, while the log is
// created in an existing directory.
std::string FirstSegmentTemporary(uint64_t number);
bool IsFirstSegmentTemporary(std::string_view name);

// True if a log may be created in a directory that contains `names`: nothing
// but lost+found, reserved space and temporary first segments.
bool IsEmptyLogDirectory(const std::vector<std::string>& names);

// The oldest of `snapshots` that a log with these segments may lead on from, as
// an index; 0 if there is none. (Where etcd removed old files, snapshots may be
// left that the log does not reach any more.) REQUIRES: a segment; the snapshots
// begin with the newest.
Index OldestReached(const std::vector<SegmentName>& segments,
                    const std::vector<EntryId>& snapshots);

// Which segments are to be read, as positions in `segments`: [begin, end). All
// before `begin` are what a crash left of a compaction.
struct SegmentRange {
  size_t begin = 0;
  size_t end = 0;
  std::string missing = {};  // What is, behind them; empty: nothing.
};

// Chooses them for a log whose oldest snapshot is `oldest` (0: none): from the
// last one on that was made when the log ended before it, and those before that
// as far as there is no gap. Where one is missing from there on, up to the gap;
// none if the log begins behind the snapshot.
SegmentRange FindSegments(const Directory& directory, Index oldest);

// The same for who needs them all: kBadBytes if one is missing. `path` is for
// the error's text.
Result<SegmentRange> ChooseSegments(const Directory& directory, Index oldest,
                                    std::string_view path);

// The first of `segments` from which on they are kept for the snapshot at
// `oldest`, a position: 0 if none was made before it.
size_t FirstKept(const std::vector<SegmentName>& segments, Index oldest);

}  // namespace raft::wal

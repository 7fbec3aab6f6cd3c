// Reads a log from its directory, and changes nothing there.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/wal/contents.h"
#include "raft/durable/wal/directory.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/types.h"

namespace raft::wal {

// The end of a last segment that a crash has torn: what is to be cut off.
struct TornTail {
  uint64_t bytes = 0;  // Up to the last one that is not zero.
  std::string why;     // Why the first record of it cannot be read.
};

// What no crash has done.
struct LogDamage {
  std::string file;     // Its name in the directory.
  uint64_t offset = 0;  // Of the first frame that is wrong.
  std::string why;
  Index commit = 0;     // The highest that the log tells of, behind it, too.
};

// A log as it is on the disk.
struct LogReading {
  Directory directory;
  SegmentRange range;  // Which of its segments were read.
  Contents contents{1};
  std::string last;    // All bytes of the last segment.
  uint64_t end = 0;    // Where its last record ends.
  uint32_t crc = 0;    // The checksum there.
  // The log's own number; absent if no segment that was read has one.
  std::optional<uint64_t> number;
  bool numbered = false;       // The last segment has it.
  uint64_t synced_to = 1;      // What marks say of the last segment.
  std::optional<TornTail> torn;
  std::optional<LogDamage> damage;  // Nothing behind it was read.
};

// kBadBytes, with file, offset and what is wrong there, if the log is damaged;
// what a crash may have left at its end is no damage. `oldest` is the oldest
// snapshot that is kept (0: none). Of the files one at a time is in memory, and
// of their contents what `limits` say.
Result<LogReading> ReadLog(durable::FileSystem& files, std::string_view path,
                           Index oldest, const ContentsLimits& limits = {});

// The same for who wants to know what is left of a damaged log: all that stands
// before the damage, or before a missing segment. kBadBytes if there is no log.
Result<LogReading> InspectLog(durable::FileSystem& files,
                              std::string_view path, Index oldest,
                              const ContentsLimits& limits = {});

// An unbroken run of verified records, replayed with its overwrites.
struct LogRun {
  Contents contents{1};
  // Where its entries continue a snapshot. The term is 0 if the run does not
  // prove it.
  EntryId base;
  // True if the run holds the record of the snapshot that ends at `end`, or its
  // last entry, and the entries after it. Index 0 is the start of the log.
  bool Continues(EntryId end) const;
};

// What all runs of a log have in common.
struct LogRuns {
  std::optional<uint64_t> number;       // The log's own.
  std::optional<std::string> metadata;  // Of the first readable head.
  Term term = 0;                        // The highest in any record.
  Index commit = 0;                     // The same for the commit index.
  bool has_foreign_segment = false;     // It belongs to no run.
};

// Reads all segments in `path`, also behind damage, and passes each run to
// `each`. After damage, a run begins at a segment's head or after a record with
// a valid mark. A directory without segments has no runs. Fails only with kIo.
// Two segments are in memory at most, and entries as `limits` specify.
Result<LogRuns> ForEachRun(durable::FileSystem& files, std::string_view path,
                           const ContentsLimits& limits,
                           const std::function<void(LogRun)>& each);

}  // namespace raft::wal

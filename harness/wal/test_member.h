// A member's files, and what can be recovered from them according to a record
// of all that was written and damaged.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/world/disk/sim_file_system.h"
#include "harness/world/random.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/types.h"

namespace harness {

// The term of each entry from index 1 on.
using Terms = std::vector<raft::Term>;

// The state after these entries: the concatenation of their commands.
std::string StateAfter(const Terms& terms);

// One log and its snapshots, as they were before any damage.
class WrittenLog {
 public:
  // Appends a random history to the new log in `disk`. It follows `committed`,
  // with overwritten suffixes and snapshots of its own and of a leader. Unless
  // `last_term` is 0, it ends with an entry of that term.
  WrittenLog(SimFileSystem& files, raft::durable::DiskOptions disk,
             const Terms& committed, raft::Term last_term, Random& random);
  // Reads the undamaged log in `disk`, in which no entry was overwritten. Of
  // the compacted entries, only those that end a snapshot get their terms.
  WrittenLog(SimFileSystem& files, raft::durable::DiskOptions disk);

  // Its files have moved there.
  void MoveTo(const std::string& directory);
  // The paths of its files.
  std::vector<std::string> Paths(SimFileSystem& files) const;

  // The logs that may be recovered from `files`: a single one, or 2 if no
  // intact file has the log's number, or several with the same last entry.
  std::set<Terms> Recoverable(SimFileSystem& files) const;
  // Each log that the member has had.
  const std::vector<Terms>& history() const { return history_; }
  // The paths of the segments that have had an entry above `index`.
  std::set<std::string> SegmentsAbove(raft::Index index) const;

 private:
  struct Record {
    std::string segment;
    size_t number = 0;  // In its segment.
    uint64_t begin = 0;
    uint64_t end = 0;
    uint64_t data_begin = 0;
    uint64_t data_end = 0;
    raft::wal::Content content;
    // For each entry of the log after this record, the record that wrote it.
    std::vector<size_t> writers;
  };
  enum class Harm : uint8_t { kNone, kData, kFrame };
  struct Run {
    size_t first = 0;
    size_t last = 0;
  };

  std::vector<Record> ReadRecords(SimFileSystem& files);
  void ReadSnapshots(SimFileSystem& files, const Terms& committed);
  void Replay(Record record, const Terms& committed);
  Harm HarmOf(SimFileSystem& files, const Record& record) const;
  std::vector<Run> Runs(SimFileSystem& files, bool has_marks) const;
  bool Continues(const Run& run, const Terms& snapshot) const;
  bool IsIntact(SimFileSystem& files, const std::string& directory,
                const std::string& name) const;

  raft::durable::DiskOptions disk_;
  std::vector<Record> records_;
  std::vector<Terms> history_;                // After each record.
  std::map<std::string, std::string> bytes_;  // By file name.
  std::map<std::string, Terms> snapshots_;    // The same.
};

}  // namespace harness

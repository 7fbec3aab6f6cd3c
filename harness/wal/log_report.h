// What is to be said of a log on a disk: what its records amount to, and
// whether they are all there. (show_log.h has the records.)
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/recoverable.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/types.h"

namespace harness {

enum class LogVerdict : uint8_t {
  kIntact,
  kTorn,     // A crash has cut its last write short: nobody was told of that.
  kDamaged,  // No crash did this.
};

struct SnapshotFile {
  std::string file;
  raft::EntryId end;
  std::string why;  // Why a node cannot begin with it; empty: it can.
  bool is_damaged = false;
};

struct LogReport {
  std::string directory;
  // If the report is on one segment only: the name of its file.
  std::string only_file;
  // That a node would read, up to the damage.
  std::vector<raft::wal::SegmentName> segments;
  std::vector<SnapshotFile> snapshots;  // The newest first.
  std::vector<std::string> unread;   // Those that it would not, and the rest.
  // From the record after which the log begins up to its end or the damage.
  raft::Index first = 1;
  raft::Index last = 0;
  raft::Term last_term = 0;  // Of the entry `last`.
  raft::HardState state;
  LogVerdict verdict = LogVerdict::kIntact;
  // Unless it is intact: where it is not, and why.
  std::string file;
  uint64_t offset = 0;
  std::string why;
  // The damage hides entries that the log says are committed.
  bool below_commit = false;
  bool obsolete = false;  // The node starts without the damaged segment.
  // What a force would keep. Absent if the snapshot directory is not known.
  std::optional<raft::Recoverable> recoverable;
  // The ids of its cluster, initial members and history, and etcd's cluster id.
  // 0: not known.
  std::array<uint64_t, 4> cluster_ids = {};
};

// Reads the log in `directory`, or of the node whose directory it is (FindLog),
// and writes nothing; what a node would read that has its snapshots in
// `snapshots`. Where they are not known, it is taken for granted that there are
// those that the log needs. kIo if it cannot be read, kBadBytes if there is
// none. Takes little more memory than a segment, however long the log is.
raft::Result<LogReport> ReportOn(raft::durable::FileSystem& files,
                                 std::string_view directory,
                                 std::string_view snapshots);

// `entries 1..7, the last of term 1; commit 5, term 2, vote 1: intact`,
// `...: torn tail at FILE:OFFSET`, or `...: before the damage` and on a line of
// its own `damaged at FILE:OFFSET: why`.
std::string Conclusion(const LogReport& report);

// The last entry that a force would keep.
raft::EntryId LastRecoverable(const LogReport& report);

// The log from which a forced cluster loses least (Raft paper §5.4.1). Of equal
// ones it prefers the first that is not damaged. REQUIRES: there is a report.
const LogReport& MostUpToDate(const std::vector<LogReport>& reports);

// The directories of two logs whose known ids differ, if there are any.
std::optional<std::pair<std::string, std::string>> OfDifferentClusters(
    const std::vector<LogReport>& reports);

// Lines on what a force would keep and leave out. Empty if it would keep just
// what Conclusion shows.
std::string RecoveryOf(const LogReport& report);

// A line for each damaged snapshot file.
std::string SnapshotWarnings(const LogReport& report);

}  // namespace harness

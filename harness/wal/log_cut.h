// A copy of the beginning of a log, for a node of a new id: the way out where a
// log is damaged.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/types.h"

namespace harness {

struct CutRequest {
  std::string directory;  // Of the log, or of a node that has it in wal/.
  std::string snapshots;  // Of the node; empty: there are none.
  raft::Index after = 0;  // The last entry that is copied.
  // Is made, with the log in wal/ and the snapshots in snap/.
  std::string to;
  uint64_t number = 0;  // Of the copy, as LogOptions::number.
};

struct LogCut {
  raft::Index first = 1;  // Of the copy's entries.
  raft::HardState state;
  std::vector<raft::EntryId> snapshots;  // That were copied.
  // Up to there entries were committed, as the log records it, also behind
  // any damage.
  raft::Index committed = 0;
  std::string source;  // A log that a repair has set aside, if it is that one.
  std::vector<std::string> left_out;  // As in raft::Recoverable.
  bool has_ids = false;  // Those of the cluster were copied.
};

// Copies what raft::FindRecoverable finds up to `after`; changes nothing where
// it reads. The copy does not say whose it is, and has voted for nobody: only a
// node that nobody has heard of before may have it. kBadBytes if that part is
// damaged, or if nothing leads to its first entry; kIo if `to` is there or
// cannot be written. Takes little more memory than a segment, however long the
// log is.
raft::Result<LogCut> CutLog(raft::durable::FileSystem& files,
                            const CutRequest& request);

}  // namespace harness

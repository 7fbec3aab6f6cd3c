// Determines what can be recovered from a member's directories, however they
// are damaged (docs/recovery.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/disk_storage/disk_view.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/wal/read_log.h"
#include "raft/types.h"

namespace raft {

struct RecoveryLimits {
  Index last_max = kMaxIndex;  // Nothing above this index is recovered.
  // The durable index of the state on disk, which a checkpoint needs; 0 if
  // there is no such state. By default it is assumed to be there.
  Index state_index = kMaxIndex;
};

// The newest verified snapshot, and the verified entries that continue it. They
// are a prefix of a log that the member had.
struct Recoverable {
  // Where they are: the member's own directories, or those that a repair has
  // set aside.
  std::string log_directory = {};
  std::string snapshot_directory = {};
  Snapshot snapshot = {};  // Without its data. Index 0: the log's start.
  bool is_checkpoint = false;
  EntryId last = {};  // Index 0: nothing can be recovered.
  Index commit = 0;   // The entries after it are not known to be committed.
  // The highest values that any file shows, also one that is left out.
  Term term_max = 0;
  Index commit_max = 0;
  Index checkpoint_max = 0;
  // A line for each file or range of entries that is newer than `last`.
  std::vector<std::string> left_out = {};
  wal::LogRun run = {};   // It has the entries, and may go on after `last`.
  wal::LogRuns log = {};  // The log that the run belongs to.
};

// Changes nothing, and needs memory for two segments. The directory of a repair
// counts until the member is refilled or forced. Of several candidates it
// returns the one with the highest last term, and then index. An empty
// `disk.snapshot_directory` has no snapshots. Fails only with kIo.
Result<Recoverable> FindRecoverable(durable::FileSystem& files,
                                    const durable::DiskOptions& disk,
                                    const RecoveryLimits& limits = {});

// Reads the entries of `found` that follow `snapshot`, from `files`.
// REQUIRES: found.run continues that snapshot.
durable::DiskView ViewOf(durable::FileSystem& files, const Recoverable& found,
                         const Snapshot& snapshot);

}  // namespace raft

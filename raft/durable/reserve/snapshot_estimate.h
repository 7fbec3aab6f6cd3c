// SnapshotEstimate: how much disk space the next snapshot still needs.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "raft/types.h"

namespace raft::durable {

// Assumes that a command grows the state by at most its own size: the next
// snapshot is at most the last one plus the log since. A larger snapshot
// corrects the estimate when it begins. Sizes are in bytes. Single-threaded.
class SnapshotEstimate {
 public:
  // Entries up to `last` with `bytes` together were appended to the log.
  void Logged(Index last, uint64_t bytes);
  // A snapshot of `bytes` is about to be written.
  void Begin(Index index, uint64_t bytes);
  // That snapshot has written `bytes` more.
  void Wrote(uint64_t bytes);
  // That snapshot has failed, and its file is removed.
  void Failed();
  // The log has recorded that snapshot, or ignored it for a newer one.
  void Recorded(Index index);
  // A leader's snapshot of `bytes` has found no room, and will come again.
  void Refused(Index index, uint64_t bytes);
  // The newest snapshot is one that was loaded or received.
  void Reset(Index index, uint64_t bytes);

  // The space that the next snapshot needs in addition to Written().
  uint64_t Needed() const;
  // The size so far of the snapshot that is not recorded yet.
  uint64_t Written() const { return pending_ ? pending_->written : 0; }

 private:
  struct Range {
    Index last = 0;
    uint64_t bytes = 0;
  };
  struct Pending {
    Index index = 0;
    uint64_t bytes = 0;
    uint64_t written = 0;
  };

  Index snapshot_index_ = 0;
  uint64_t snapshot_bytes_ = 0;
  std::deque<Range> log_;   // Since the snapshot, the oldest first.
  uint64_t log_bytes_ = 0;  // The sum of `log_`.
  std::optional<Pending> pending_;
  std::optional<Pending> refused_;
};

}  // namespace raft::durable

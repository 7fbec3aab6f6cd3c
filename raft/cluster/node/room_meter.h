// RoomMeter: the room on a log's disk, less the writes that are still in
// flight. The append thread measures the disk, and may then be stuck in an
// fsync while the loop admits more writes.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <span>

#include "raft/cluster/node/log_sizes.h"
#include "raft/cluster/node/log_store.h"
#include "raft/types.h"

namespace raft {

class RoomMeter {
 public:
  // In the loop. Returns the total of all entries so far, in bytes.
  uint64_t Add(std::span<const Entry> entries) {
    for (const Entry& entry : entries) {
      total_ += LogSizes::kOverheadBytes + entry.data.size();
    }
    return total_;
  }
  // In the loop.
  LogRoom room() const { return {Until(low_at_), Until(full_at_)}; }

  // In the append thread: the disk has `room` after the entries up to `total`.
  void Measured(uint64_t total, const LogRoom& room) {
    low_at_ = total + std::min(room.until_low, kUnlimited - total);
    full_at_ = total + std::min(room.until_full, kUnlimited - total);
  }

 private:
  uint64_t Until(uint64_t limit) const {
    return limit - std::min(limit, total_);
  }

  uint64_t total_ = 0;
  std::atomic<uint64_t> low_at_ = kUnlimited;
  std::atomic<uint64_t> full_at_ = kUnlimited;
};

}  // namespace raft

// LogSizes: how many bytes a range of the log has, without reading it.
#pragma once

#include <cstdint>
#include <deque>
#include <span>

#include "raft/types.h"

namespace raft {

// Keeps one running total for each 4 KiB or more, so results are rounded to
// such steps. The steps of a long log are longer, which bounds its memory.
// Single-threaded.
class LogSizes {
 public:
  // About what the log stores for an entry besides its data, with the hard
  // state that follows it.
  static constexpr uint64_t kOverheadBytes = 64;

  // Appends `entries`, which replace those from their first index on.
  void Add(std::span<const Entry> entries);
  // Forgets the entries up to `index`.
  void DropThrough(Index index);

  // Returns the size of the entries above `index`.
  uint64_t BytesAfter(Index index) const;
  // Returns the lowest index from which the entries up to `end` fit into
  // `bytes_max`. Entries that were dropped or never added count as empty.
  Index FirstWithin(Index end, uint64_t bytes_max) const;

 private:
  struct Step {
    Index last = 0;
    uint64_t total = 0;  // Of all entries that were added up to `last`.
  };

  uint64_t TotalThrough(Index index) const;

  uint64_t dropped_ = 0;  // The total before the first step.
  std::deque<Step> steps_;
};

}  // namespace raft

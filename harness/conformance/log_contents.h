// LogContents: all that a log holds, as a value.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "raft/storage/storage.h"
#include "raft/types.h"

namespace harness::conformance {

struct LogContents {
  raft::HardState hard_state;
  raft::Snapshot snapshot;
  raft::EntryId base;  // Precedes the first entry.
  std::vector<raft::Entry> entries;

  raft::Index last() const { return base.index + entries.size(); }
  // REQUIRES: `index` is in (base.index, last()].
  const raft::Entry& At(raft::Index index) const {
    return entries.at(index - base.index - 1);
  }
  // REQUIRES: `index` is in [base.index, last()].
  raft::Term TermAt(raft::Index index) const {
    return index == base.index ? base.term : At(index).term;
  }
};

// Reads all of `view`, and fails the check if its functions disagree. While
// data is temporarily unavailable it calls `wait`, and returns nothing if that
// returns false.
std::optional<LogContents> ReadContents(const raft::Storage& view,
                                        const std::function<bool()>& wait);

// Returns the first difference, or "". `actual` may have compacted more of the
// entries that the snapshot covers.
std::string Difference(const LogContents& expected, const LogContents& actual);

}  // namespace harness::conformance

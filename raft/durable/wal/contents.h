// What the records of a log amount to: entries, the last hard state, and the
// snapshots that were recorded.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/durable/wal/entry_places.h"
#include "raft/durable/wal/record_data.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/durable/wal/term_ranges.h"
#include "raft/types.h"

namespace raft::wal {

// How much of a log stays in memory.
struct ContentsLimits {
  // Of its entries: the last ones, of so many bytes together.
  uint64_t entry_bytes = kUnlimited;
  // Of where they stand: see EntryPlaces.
  uint64_t place_bytes = kPlaceBytes;
  // For ReadLog, as in LogOptions.
  bool detects_lost_tail = true;
  bool drops_obsolete_segments = false;
};

// Handed the records of a log in their order. An entry cuts what stands at and
// after its index. A snapshot that the log does not lead to drops the log,
// which then begins behind it.
class Contents {
 public:
  // The log begins at `first`, at least 1: the index in the name of the first
  // file that is read.
  explicit Contents(Index first, const ContentsLimits& limits = {})
      : terms_({.term = 0, .index = first - 1}),
        places_(limits.place_bytes),
        entry_bytes_max_(limits.entry_bytes) {}

  // The records to come stand in this segment.
  void Enter(const SegmentName& segment) { segment_ = segment; }
  // Adds a record. Returns why it cannot follow those before it, a phrase;
  // empty if it can.
  std::string Add(const SegmentRecord& record);
  // The records of the entries before `first` are lost. Drops all entries.
  void SkipTo(Index first) { StartOver({.term = 0, .index = first - 1}); }
  // As Add, when all were added: what must be true of the whole.
  std::string Judge() const;

  // The bytes that say whose log this is; nothing if none are there.
  const std::optional<std::string>& metadata() const { return metadata_; }
  const HardState& state() const { return state_; }
  // What the entries follow on. Its term is 0 if no record says it.
  EntryId base() const { return terms_.base(); }
  // The last ones, up to last_index(): all of them if there is no limit.
  const std::vector<Entry>& entries() const { return entries_; }
  Index last_index() const { return terms_.last(); }
  const TermRanges& terms() const { return terms_; }
  // Where all of them stand.
  const EntryPlaces& places() const { return places_; }
  // In the order in which they were recorded.
  const std::vector<SnapshotRecord>& snapshots() const { return snapshots_; }
  // True if a snapshot that ends there was recorded.
  bool Recorded(EntryId end) const;

 private:
  std::string AddMetadata(const Record& record);
  std::string AddEntry(const SegmentRecord& record, const Entry& entry);
  std::string AddState(const HardState& state);
  // Null if it is not there, or not in memory.
  const Entry* Find(Index index) const;
  void Keep(const Entry& entry);
  void StartOver(EntryId base);
  void AddSnapshot(const SnapshotRecord& snapshot);

  bool has_metadata_ = false;
  std::optional<std::string> metadata_;
  HardState state_;
  SegmentName segment_;
  TermRanges terms_;
  EntryPlaces places_;
  uint64_t entry_bytes_max_;
  uint64_t entry_bytes_ = 0;
  std::vector<Entry> entries_;
  std::vector<SnapshotRecord> snapshots_;
};

}  // namespace raft::wal

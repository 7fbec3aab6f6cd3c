#include "raft/durable/wal/contents.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "raft/base/check.h"

namespace raft::wal {

std::string Contents::Add(const SegmentRecord& record) {
  if (record.record.type == RecordType::kMetadata) {
    return AddMetadata(record.record);
  }
  if (const auto* const entry = std::get_if<Entry>(&record.content)) {
    return AddEntry(record, *entry);
  }
  if (const auto* const state = std::get_if<HardState>(&record.content)) {
    return AddState(*state);
  }
  if (const auto* const snapshot =
          std::get_if<SnapshotRecord>(&record.content)) {
    AddSnapshot(*snapshot);
  }
  return "";
}

std::string Contents::AddMetadata(const Record& record) {
  std::optional<std::string> metadata;
  if (record.data) metadata = std::string(*record.data);
  if (has_metadata_ && metadata != metadata_) {
    return "metadata differs from that of earlier segments";
  }
  has_metadata_ = true;
  metadata_ = std::move(metadata);
  return "";
}

const Entry* Contents::Find(Index index) const {
  if (entries_.empty() || index < entries_.front().index ||
      index > entries_.back().index) {
    return nullptr;
  }
  const Entry& entry = entries_[index - entries_.front().index];
  RAFT_CHECK(entry.index == index, "found entry {}, expected {}", entry.index,
             index);
  return &entry;
}

// Where no mark covers the type, the state of a young cluster may have become
// an entry without data that replaces the last ones: its term is the type, its
// vote the term, its commit the index. But a term has one entry at an index,
// and who replaces entries so early does not begin with a membership change.
std::string Contents::AddEntry(const SegmentRecord& record,
                               const Entry& entry) {
  if (entry.index == 0) return "an entry has index 0";
  if (entry.index > last_index() + 1) {
    return fmt::format("gap in the log: entry {} follows entry {}", entry.index,
                       last_index());
  }
  const Entry* const there = Find(entry.index);
  const bool may_be_state = !record.record.mark && entry.data.empty();
  if (may_be_state && there != nullptr && there->term == entry.term &&
      *there != entry) {
    return fmt::format("two different entries have index {} and term {}",
                       entry.index, entry.term);
  }
  const bool replaces =
      entry.index <= last_index() && (there == nullptr || *there != entry);
  if (may_be_state && replaces && entry.type != EntryType::kNormal &&
      state_.term <= static_cast<Term>(entry.type)) {
    return fmt::format(
        "entry {} appears to be a hard state with a corrupt record type",
        entry.index);
  }
  if (entry.index <= base().index) {
    StartOver({.term = 0, .index = entry.index - 1});
  }
  Keep(entry);
  terms_.CutFrom(entry.index);
  terms_.Add(entry.term);
  places_.Note({.index = entry.index,
                .segment = segment_,
                .offset = record.begin,
                .crc = record.crc_before});
  return "";
}

// Keeps `entry` in the place of what stood there and behind it, and forgets the
// first ones if there are too many bytes.
void Contents::Keep(const Entry& entry) {
  while (!entries_.empty() && entries_.back().index >= entry.index) {
    entry_bytes_ -= entries_.back().data.size() + sizeof(Entry);
    entries_.pop_back();
  }
  RAFT_CHECK(entries_.empty() || entries_.back().index + 1 == entry.index,
             "cached entry {} does not follow entry {}", entry.index,
             entries_.back().index);
  RAFT_CHECK(!entries_.empty() || entry_bytes_ == 0,
             "an empty cache accounts for {} bytes", entry_bytes_);
  entries_.push_back(entry);
  entry_bytes_ += entry.data.size() + sizeof(Entry);
  if (entry_bytes_ <= entry_bytes_max_) return;
  // A good part at once: those that stay are moved.
  auto kept = entries_.begin();
  while (kept != entries_.end() && entry_bytes_ > entry_bytes_max_ / 2) {
    entry_bytes_ -= kept->data.size() + sizeof(Entry);
    ++kept;
  }
  entries_.erase(entries_.begin(), kept);
}

void Contents::StartOver(EntryId base) {
  terms_ = TermRanges(base);
  entries_.clear();
  entry_bytes_ = 0;
}

// An entry without data whose type became that of a state reads as one, of term
// 0, where no check covers the type.
std::string Contents::AddState(const HardState& state) {
  if (state.term < state_.term) {
    return fmt::format("a hard state of term {} follows one of term {}",
                       state.term, state_.term);
  }
  state_ = state;
  return "";
}

void Contents::AddSnapshot(const SnapshotRecord& snapshot) {
  snapshots_.push_back(snapshot);
  // Snapshots of this node itself are recorded late.
  if (snapshot.index < base().index) return;
  if (snapshot.index == base().index && base().term == 0) {
    terms_.NameBase(snapshot.term);
  }
  const bool leads = snapshot.index <= last_index() &&
                     terms_.At(snapshot.index) == snapshot.term;
  if (!leads) StartOver({.term = snapshot.term, .index = snapshot.index});
}

std::string Contents::Judge() const {
  Term term = base().term;
  for (const EntryId& first : terms_.ranges()) {
    if (first.term < term) {
      return fmt::format("entry {} of term {} follows an entry of term {}",
                         first.index, first.term, term);
    }
    term = first.term;
  }
  if (state_.commit > last_index()) {
    return fmt::format("commit index {} exceeds last index {}", state_.commit,
                       last_index());
  }
  return "";
}

bool Contents::Recorded(EntryId end) const {
  return std::ranges::any_of(snapshots_, [&](const SnapshotRecord& snapshot) {
    return snapshot.index == end.index && snapshot.term == end.term;
  });
}

}  // namespace raft::wal

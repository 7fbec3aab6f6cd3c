#include "raft/durable/disk_storage/disk_view.h"

#include <algorithm>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/wal/record_data.h"
#include "raft/wire/encoded_size.h"

namespace raft::durable {
namespace {

uint64_t SizeOf(const Entry& entry) {
  return entry.data.size() + sizeof(Entry);
}

}  // namespace

DiskView::DiskView(FileSystem& files, DiskViewOptions options,
                   const SnapshotPtr& snapshot, const wal::Contents& contents)
    : files_(&files),
      options_(std::move(options)),
      hard_state_(contents.state()),
      terms_(contents.terms()),
      written_(contents.last_index()) {
  if (snapshot != nullptr) {
    snapshot_ = snapshot;
    terms_.DropTo(snapshot->index);
    terms_.NameBase(snapshot->term);
  }
  for (const Entry& entry : contents.entries()) {
    if (entry.index < FirstIndex()) continue;
    recent_.PushBack(entry);
    recent_bytes_ += SizeOf(entry);
  }
  RAFT_CHECK(
      recent_.empty() || recent_[recent_.size() - 1].index == LastIndex(),
      "the last cached entry is {}, but the last index is {}",
      recent_[recent_.size() - 1].index, LastIndex());
}

DiskView::DiskView(const DiskView& other, FileSystem& files)
    : files_(&files),
      options_(other.options_),
      hard_state_(other.hard_state_),
      snapshot_(other.snapshot_),
      terms_(other.terms_),
      recent_(other.recent_),
      recent_bytes_(other.recent_bytes_),
      places_(other.places_),
      written_(other.written_),
      cuts_(other.cuts_),
      applied_(other.applied_),
      pages_(other.pages_),
      wanted_(other.wanted_),
      being_read_(other.being_read_) {}

const Entry* DiskView::Find(Index index) const {
  const Index first = first_in_memory();
  RAFT_CHECK(index <= LastIndex(), "entry {} is beyond last index {}", index,
             LastIndex());
  if (index >= first) return &recent_[index - first];
  for (const Page& page : pages_) {
    if (page->front().index <= index && index <= page->back().index) {
      return &(*page)[index - page->front().index];
    }
  }
  return nullptr;
}

Result<void> DiskView::Entries(Index low, Index high, uint64_t max_bytes,
                               EntryList& entries) const {
  if (low < FirstIndex()) return Fail(ErrorCode::kCompacted);
  RAFT_CHECK(high <= LastIndex() + 1,
             "entries' hi({}) is out of bound lastindex({})", high,
             LastIndex());
  if (FirstIndex() > LastIndex()) return Fail(ErrorCode::kUnavailable);
  uint64_t bytes = 0;
  for (Index index = low; index < high; ++index) {
    const Entry* entry = Find(index);
    if (entry == nullptr && index <= applied_) {
      Want(index);
      if (index > low) return {};
      return Fail(ErrorCode::kLogTemporarilyUnavailable);
    }
    if (entry == nullptr) {
      const Result<void> read = ReadBack(index);
      if (!read) return read;
      entry = Find(index);
      RAFT_CHECK(entry != nullptr, "entry {} is missing after a read from disk",
                 index);
    }
    bytes += wire::EncodedSize(*entry);
    if (bytes > max_bytes && index > low) break;
    entries.push_back(*entry);
  }
  return {};
}

Result<Term> DiskView::TermAt(Index index) const {
  if (index < terms_.base().index) return Fail(ErrorCode::kCompacted);
  if (index > LastIndex()) return Fail(ErrorCode::kUnavailable);
  return terms_.At(index);
}

DiskWrite DiskView::Prepare(const SnapshotPtr& snapshot,
                            std::span<const Entry> entries,
                            const HardState* hard_state, bool waits) const {
  DiskWrite write = {.waits = waits};
  Index first = FirstIndex();
  if (snapshot != nullptr && snapshot->index > snapshot_->index) {
    write.snapshot = snapshot;
    const Index end = snapshot->index;
    if (end >= first && end < LastIndex() && terms_.At(end) == snapshot->term) {
      // Nodes install none that they have applied already: it is there, or was
      // written not long ago.
      const Result<void> read =
          Find(end) == nullptr ? ReadBack(end) : Result<void>{};
      const Entry* const last = read ? Find(end) : nullptr;
      RAFT_CHECK(
          !read || last != nullptr,
          "the snapshot's last entry {} is missing after a read from disk",
          end);
      if (read) write.covered = *last;
      if (!read) write.failure = read.error();
    }
    first = end + 1;
  }
  // The log would begin there again.
  while (!entries.empty() && entries.front().index < first) {
    entries = entries.subspan(1);
  }
  const bool replaces =
      write.snapshot != nullptr ||
      (!entries.empty() && entries.front().index <= LastIndex());
  write.cuts = cuts_ + (replaces ? 1 : 0);
  write.entries = EntryList(entries.begin(), entries.end());
  if (hard_state != nullptr) write.hard_state = *hard_state;
  return write;
}

void DiskView::Show(const DiskWrite& write) {
  RAFT_CHECK(write.cuts == cuts_ || write.cuts == cuts_ + 1,
             "truncation {} is out of order after truncation {}", write.cuts,
             cuts_);
  if (write.snapshot != nullptr) {
    RAFT_CHECK(write.snapshot->index > snapshot_->index,
               "the prepared snapshot is out of date");
    snapshot_ = write.snapshot;
    terms_ = wal::TermRanges({snapshot_->term, snapshot_->index});
    recent_ = {};
    recent_bytes_ = 0;
    pages_.clear();
    written_ = snapshot_->index;
  }
  if (!write.entries.empty()) {
    CutFrom(write.entries.front().index);
    Append(write.entries);
  }
  if (write.hard_state) hard_state_ = *write.hard_state;
  cuts_ = write.cuts;
}

void DiskView::CutFrom(Index index) {
  RAFT_CHECK(index <= LastIndex() + 1,
             "missing log entry [last: {}, append at: {}]", LastIndex(), index);
  const size_t cut = LastIndex() + 1 - index;
  size_t left = recent_.size();
  while (left > 0 && recent_.size() - left < cut) {
    recent_bytes_ -= SizeOf(recent_[--left]);
  }
  recent_.DropBack(recent_.size() - left);
  RAFT_CHECK(left > 0 || recent_bytes_ == 0,
             "an empty cache accounts for {} bytes", recent_bytes_);
  std::erase_if(pages_, [index](const Page& page) {
    return page->back().index >= index;
  });
  terms_.CutFrom(index);
  written_ = std::min(written_, index - 1);
}

void DiskView::Append(std::span<const Entry> entries) {
  for (const Entry& entry : entries) {
    RAFT_CHECK(entry.index == LastIndex() + 1,
               "entry {} does not follow entry {}", entry.index, LastIndex());
    terms_.Add(entry.term);
    recent_.PushBack(entry);
    recent_bytes_ += SizeOf(entry);
  }
}

void DiskView::Hear(const DiskAnswer& answer) {
  if (!answer.durable) return;
  RAFT_CHECK(answer.cuts <= cuts_,
             "truncation {} completed, but the latest is {}", answer.cuts,
             cuts_);
  for (const wal::EntryPlace& place : answer.places) {
    wal::Remember(place, places_);
  }
  // While writes are under way that replace entries, the places are not those of
  // what is shown: not even where the terms are the same, because entries that
  // were replaced may have come back.
  if (answer.cuts == cuts_) {
    RAFT_CHECK(answer.end <= LastIndex(),
               "wrote entries up to {}, beyond last index {}", answer.end,
               LastIndex());
    written_ = answer.end;
  }
  Evict();
}

// Forgets a good part of them at once: those that stay are moved.
void DiskView::Evict() {
  if (recent_bytes_ <= options_.cache_bytes) return;
  const uint64_t left = options_.cache_bytes - options_.cache_bytes / 8;
  const Index first = first_in_memory();
  uint64_t bytes = recent_bytes_;
  size_t count = 0;
  while (bytes > left && first + count <= written_) {
    bytes -= SizeOf(recent_[count++]);
  }
  ForgetRecent(count);
}

void DiskView::ForgetRecent(size_t count) {
  for (size_t i = 0; i < count; ++i) recent_bytes_ -= SizeOf(recent_[i]);
  recent_.DropFront(count);
}

Result<SnapshotPtr> DiskView::MakeSnapshot(Index index,
                                           const ConfState& conf_state,
                                           const Payload& data) const {
  if (index <= snapshot_->index) return Fail(ErrorCode::kSnapshotOutOfDate);
  RAFT_CHECK(index <= LastIndex(),
             "requested snapshot index {} exceeds last index {}", index,
             LastIndex());
  const Result<raft::Term> term = TermAt(index);
  if (!term) return std::unexpected(term.error());
  return std::make_shared<const raft::Snapshot>(
      raft::Snapshot{.data = data,
                     .conf_state = conf_state,
                     .index = index,
                     .term = *term});
}

DiskRecord DiskView::Compact(const SnapshotPtr& snapshot, uint64_t keep) {
  const Index end = snapshot->index;
  RAFT_CHECK(end <= LastIndex(),
             "requested snapshot index {} exceeds last index {}", end,
             LastIndex());
  // One that ends where that does says the same, and takes its place.
  if (end >= snapshot_->index) {
    snapshot_ = snapshot;
    const Index forgotten = end - std::min<Index>(end, keep);
    const Index first = first_in_memory();
    if (forgotten >= first) ForgetRecent(forgotten + 1 - first);
    if (forgotten >= FirstIndex()) terms_.DropTo(forgotten);
    const auto needed = std::ranges::upper_bound(places_, FirstIndex(), {},
                                                 &wal::EntryPlace::index);
    if (needed != places_.begin()) places_.erase(places_.begin(), needed - 1);
  }
  RAFT_CHECK(terms_.base().index <= snapshot_->index,
             "the log starts after {}, beyond the snapshot at {}",
             terms_.base().index, snapshot_->index);
  return {.snapshot = wal::RecordOf(*snapshot), .first = FirstIndex()};
}

bool operator==(const DiskView& a, const DiskView& b) {
  return a.hard_state_ == b.hard_state_ && a.terms_ == b.terms_ &&
         (a.snapshot_ == b.snapshot_ || *a.snapshot_ == *b.snapshot_) &&
         a.recent_ == b.recent_;
}

}  // namespace raft::durable

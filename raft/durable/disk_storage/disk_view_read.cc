// How a DiskView comes to entries that are no longer in memory.
#include <algorithm>
#include <memory>
#include <utility>

#include "raft/base/check.h"
#include "raft/base/fingerprint.h"
#include "raft/durable/disk_storage/disk_view.h"

namespace raft::durable {
namespace {

// So many pages are in memory, for as many followers that are far behind.
constexpr size_t kPagesMax = 8;
// A page holds at least one entry, however long. Of pages that are this much
// longer than intended, half as many stay.
constexpr uint64_t kPageExcessBytes = 1 << 20;
// So many places are enough for a page, unless many entries were overwritten.
constexpr size_t kPlacesMax = 32;

}  // namespace

wal::EntriesToRead DiskView::Locate(Index low) const {
  auto place =
      std::ranges::upper_bound(places_, low, {}, &wal::EntryPlace::index);
  RAFT_CHECK(place != places_.begin() && low <= written_,
             "the disk position of entry {} is unknown", low);
  --place;
  const auto end = places_.end() - place > static_cast<long>(kPlacesMax)
                       ? place + static_cast<long>(kPlacesMax)
                       : places_.end();
  // Behind the last of these places there may be entries that were overwritten.
  Index high = std::min(first_in_memory(), written_ + 1);
  if (end != places_.end()) high = std::min(high, end->index);
  RAFT_CHECK(low < high, "empty range to read from disk: [{}, {})", low, high);
  return {.directory = options_.log_directory,
          .number = options_.number,
          .low = low,
          .high = high,
          .max_bytes = options_.page_bytes,
          .places = {place, end}};
}

void DiskView::KeepPage(EntryList entries) const {
  RAFT_CHECK(!entries.empty(), "a read from disk returned no entries");
  RAFT_CHECK(entries.back().index - entries.front().index == entries.size() - 1,
             "{} entries read from disk span indexes {} to {}", entries.size(),
             entries.front().index, entries.back().index);
  const uint64_t bytes = entries.front().data.size();
  const bool is_long =
      bytes - std::min(bytes, kPageExcessBytes) > options_.page_bytes;
  const size_t most = is_long ? kPagesMax / 2 : kPagesMax;
  // Unapplied entries can be read again at once, and one append may read any
  // number of their pages. They must not evict all that was read in the
  // background, or a follower could wait for the same page forever.
  const auto is_unapplied = [this](const Page& page) {
    return page->front().index > applied_;
  };
  while (pages_.size() >= most) {
    const bool has_half = std::cmp_greater_equal(
        std::ranges::count_if(pages_, is_unapplied), most / 2);
    pages_.erase(has_half ? std::ranges::find_if(pages_, is_unapplied)
                          : pages_.begin());
  }
  pages_.push_back(std::make_shared<const EntryList>(std::move(entries)));
}

Result<void> DiskView::ReadBack(Index low) const {
  Result<EntryList> entries = wal::ReadEntries(*files_, Locate(low));
  if (!entries) return std::unexpected(entries.error());
  KeepPage(std::move(*entries));
  return {};
}

void DiskView::Want(Index index) const {
  const bool known = std::ranges::find(wanted_, index) != wanted_.end() ||
                     std::ranges::find(being_read_, index) != being_read_.end();
  if (known) return;
  // Who does not want it any more does not say so.
  if (wanted_.size() == kPagesMax) wanted_.erase(wanted_.begin());
  wanted_.push_back(index);
}

std::optional<wal::EntriesToRead> DiskView::TakeWanted() {
  while (!wanted_.empty()) {
    const Index low = wanted_.front();
    wanted_.erase(wanted_.begin());
    if (low < FirstIndex() || low > LastIndex() || Find(low) != nullptr) {
      continue;
    }
    being_read_.push_back(low);
    wal::EntriesToRead wanted = Locate(low);
    // What is behind them may be replaced while it is read.
    wanted.high = std::min(wanted.high, applied_ + 1);
    return wanted;
  }
  return std::nullopt;
}

Result<void> DiskView::Take(const wal::EntriesToRead& wanted,
                            Result<EntryList> entries) {
  std::erase(being_read_, wanted.low);
  // A snapshot may have come meanwhile, and the files have gone.
  if (wanted.low < FirstIndex()) return {};
  if (!entries) return std::unexpected(entries.error());
  RAFT_CHECK(!entries->empty() && entries->front().index == wanted.low,
             "requested entries from index {}, but read {} others", wanted.low,
             entries->size());
  KeepPage(std::move(*entries));
  return {};
}

void DiskView::AddMemoryTo(Fingerprint& fingerprint) const {
  fingerprint.Add(first_in_memory());
  fingerprint.Add(pages_.size());
  for (const Page& page : pages_) {
    fingerprint.Add(page->front().index);
    fingerprint.Add(page->back().index);
  }
  const std::vector<Index>* const lists[] = {&wanted_, &being_read_};
  for (const std::vector<Index>* indexes : lists) {
    fingerprint.Add(indexes->size());
    for (const Index index : *indexes) fingerprint.Add(index);
  }
}

}  // namespace raft::durable

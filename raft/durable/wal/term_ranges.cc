#include "raft/durable/wal/term_ranges.h"

#include <algorithm>

#include "raft/base/check.h"

namespace raft::wal {

Term TermRanges::At(Index index) const {
  RAFT_CHECK(base_.index <= index && index <= last_,
             "index {} is outside the log [{}, {}]", index, base_.index, last_);
  if (index == base_.index) return base_.term;
  RAFT_CHECK(!ranges_.empty() && ranges_.front().index == base_.index + 1,
             "no term is known after index {}", base_.index);
  // Mostly it is one of the last range.
  if (ranges_.back().index <= index) return ranges_.back().term;
  const auto* const behind = std::upper_bound(
      ranges_.begin(), ranges_.end(), index,
      [](Index at, const EntryId& first) { return at < first.index; });
  return (behind - 1)->term;
}

void TermRanges::Add(Term term) {
  ++last_;
  if (ranges_.empty() || ranges_.back().term != term) {
    ranges_.push_back({term, last_});
  }
}

void TermRanges::CutFrom(Index index) {
  RAFT_CHECK(base_.index < index,
             "cannot truncate at index {}: the log starts after {}", index,
             base_.index);
  while (!ranges_.empty() && ranges_.back().index >= index) ranges_.pop_back();
  last_ = std::min(last_, index - 1);
}

void TermRanges::DropTo(Index index) {
  base_ = {At(index), index};
  const auto* const kept =
      std::find_if(ranges_.begin(), ranges_.end(),
                   [&](const EntryId& first) { return first.index > index; });
  // The range before that reaches beyond `index`, or all of it goes.
  size_t dropped = static_cast<size_t>(kept - ranges_.begin());
  const Index end = kept == ranges_.end() ? last_ : kept->index - 1;
  if (dropped > 0 && end > index) {
    --dropped;
    ranges_[dropped].index = index + 1;
  }
  ranges_.erase(ranges_.begin(), ranges_.begin() + dropped);
  RAFT_CHECK(ranges_.empty() == (last_ == index),
             "{} term ranges remain for the entries [{}, {}]", ranges_.size(),
             index + 1, last_);
}

}  // namespace raft::wal

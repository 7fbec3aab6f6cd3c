#include "raft/cluster/node/log_sizes.h"

#include <algorithm>
#include <iterator>

namespace raft {
namespace {

constexpr uint64_t kStepBytes = 4096;
// A step has at least this share of the log before it. The number of steps then
// grows only by about 11,000 when the log doubles.
constexpr uint64_t kStepsPerLog = 16'384;

}  // namespace

void LogSizes::Add(std::span<const Entry> entries) {
  if (entries.empty()) return;
  while (!steps_.empty() && steps_.back().last >= entries.front().index) {
    steps_.pop_back();
  }
  for (const Entry& entry : entries) {
    const size_t count = steps_.size();
    const uint64_t total = count > 0 ? steps_[count - 1].total : dropped_;
    const uint64_t before = count > 1 ? steps_[count - 2].total : dropped_;
    const uint64_t step =
        std::max(kStepBytes, (total - dropped_) / kStepsPerLog);
    if (count == 0 || total - before >= step) steps_.emplace_back();
    steps_.back() = {entry.index, total + kOverheadBytes + entry.data.size()};
  }
}

void LogSizes::DropThrough(Index index) {
  while (!steps_.empty() && steps_.front().last <= index) {
    dropped_ = steps_.front().total;
    steps_.pop_front();
  }
}

uint64_t LogSizes::TotalThrough(Index index) const {
  const auto above = std::ranges::upper_bound(steps_, index, {}, &Step::last);
  return above == steps_.begin() ? dropped_ : std::prev(above)->total;
}

uint64_t LogSizes::BytesAfter(Index index) const {
  if (steps_.empty() || steps_.back().last <= index) return 0;
  return steps_.back().total - TotalThrough(index);
}

Index LogSizes::FirstWithin(Index end, uint64_t bytes_max) const {
  const uint64_t total = TotalThrough(end);
  if (total - dropped_ <= bytes_max) return 1;
  return std::ranges::lower_bound(steps_, total - bytes_max, {}, &Step::total)
             ->last +
         1;
}

}  // namespace raft

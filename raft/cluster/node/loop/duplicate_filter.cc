#include "raft/cluster/node/loop/duplicate_filter.h"

#include <algorithm>

namespace raft {

bool DuplicateFilter::IsFirstCopy(NodeId sender, const ProposalStamp& stamp) {
  if (windows_.size() > kRunsMax) ForgetOldestRun();
  if (stamp.commit < commit_min_) return false;
  Window& window = windows_[{sender, stamp.run}];
  window.commit = std::max(window.commit, stamp.commit);
  if (stamp.number > window.newest) {
    const uint64_t fresh = std::min(stamp.number - window.newest, kNumbersMax);
    for (uint64_t i = 0; i < fresh; ++i) {
      window.seen[(stamp.number - i) % kNumbersMax] = false;
    }
    window.newest = stamp.number;
  }
  auto seen = window.seen[stamp.number % kNumbersMax];
  if (window.newest - stamp.number >= kNumbersMax || seen) return false;
  seen = true;
  return true;
}

void DuplicateFilter::ForgetOldestRun() {
  const auto oldest = std::ranges::min_element(
      windows_, {}, [](const auto& run) { return run.second.commit; });
  commit_min_ = std::max(commit_min_, oldest->second.commit + 1);
  windows_.erase(oldest);
}

}  // namespace raft

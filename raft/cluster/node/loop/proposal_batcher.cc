#include "raft/cluster/node/proposal_batcher.h"

#include <algorithm>
#include <utility>

namespace raft {

ProposalBatcher::ProposalBatcher(size_t count_max, uint64_t bytes_max)
    : count_max_(count_max), bytes_max_(bytes_max) {}

bool ProposalBatcher::IsDue() const {
  return !waiting_.empty() &&
         (concurrency_ < kBatchedConcurrencyMin || bytes_ >= bytes_max_ ||
          waiting_.size() >= std::min(concurrency_, count_max_));
}

std::vector<ProposalBatcher::Proposal> ProposalBatcher::Take() {
  bytes_ = 0;
  return std::exchange(waiting_, {});
}

ProposalBatcher::Added ProposalBatcher::Add(Proposal& proposal,
                                            uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  if (closed_) return Added::kClosed;
  const bool was_due = IsDue();
  waiting_.push_back(std::move(proposal));
  bytes_ += std::min(bytes, bytes_max_ - bytes_);
  if (was_due) return Added::kWaits;
  if (IsDue()) return Added::kDue;
  return waiting_.size() == 1 ? Added::kFirst : Added::kWaits;
}

std::vector<ProposalBatcher::Proposal> ProposalBatcher::TakeIfDue(
    size_t unapplied) {
  const std::lock_guard lock(mutex_);
  // Decided first: a batch that was due may have no alarm.
  const bool due = IsDue();
  concurrency_ = std::max(concurrency_, unapplied + waiting_.size());
  return due ? Take() : std::vector<Proposal>();
}

std::vector<ProposalBatcher::Proposal> ProposalBatcher::TakeEarly(
    size_t unapplied) {
  const std::lock_guard lock(mutex_);
  if (!waiting_.empty()) concurrency_ = unapplied + waiting_.size();
  return Take();
}

bool ProposalBatcher::IsBatching() {
  const std::lock_guard lock(mutex_);
  return concurrency_ >= kBatchedConcurrencyMin;
}

bool ProposalBatcher::empty() {
  const std::lock_guard lock(mutex_);
  return waiting_.empty();
}

void ProposalBatcher::Close() {
  // Destroyed outside the lock: each answers its caller, who may retry.
  std::vector<Proposal> dropped;
  const std::lock_guard lock(mutex_);
  closed_ = true;
  dropped = Take();
}

}  // namespace raft

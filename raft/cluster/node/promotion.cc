#include "raft/cluster/node/promotion.h"

#include <fmt/format.h>

#include <algorithm>

#include "raft/tracker/progress.h"

namespace raft {

Result<void> CheckPromotion(const Status& status, NodeId learner,
                            Index committed) {
  if (status.soft_state.role != Role::kLeader) {
    return Fail(ErrorCode::kBadState,
                "only the leader knows whether a learner has caught up");
  }
  const Progress* const progress = status.progress.Find(learner);
  if (progress == nullptr || status.configuration.voters.Contains(learner)) {
    return Fail(ErrorCode::kBadState,
                fmt::format("member {} is not a learner", learner));
  }
  if (progress->match >= committed) return {};
  return Fail(
      ErrorCode::kUnavailable,
      fmt::format("learner {} has not caught up: it has {} of {} entries",
                  learner, progress->match,
                  std::max(committed, status.hard_state.commit)));
}

Result<void> CheckPromotion(const Status& status, NodeId learner,
                            Index committed, bool can_dial) {
  Result<void> caught_up = CheckPromotion(status, learner, committed);
  if (!caught_up || can_dial) return caught_up;
  return Fail(
      ErrorCode::kUnavailable,
      fmt::format("learner {} is not reachable at its address", learner));
}

}  // namespace raft

// What a leader says starts the election timer of its followers anew (Raft
// paper §5.2).
// The node's timer is what is judged; that it campaigns too early, whatever its
// timer says, is for CampaignsHaveACause.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> LeadersAreHeard(const Step& step,
                                         const Ghost& /*ghost*/) {
  if (!step.delivered || !step.after.up) return std::nullopt;
  const raft::MessageType type = step.delivered->type;
  const bool by_leader = type == raft::MessageType::kApp ||
                         type == raft::MessageType::kHeartbeat ||
                         type == raft::MessageType::kSnap;
  if (!by_leader || step.delivered->term != step.after.term ||
      step.after.role != raft::Role::kFollower ||
      step.after.election_elapsed == 0) {
    return std::nullopt;
  }
  return Violation{
      "leaders_are_heard",
      fmt::format("node {} received a message from leader {} of term {} but "
                  "did not reset its election timer, which is at {}",
                  step.node, step.delivered->from, step.delivered->term,
                  step.after.election_elapsed),
      "timer_not_reset"};
}

}  // namespace invariants

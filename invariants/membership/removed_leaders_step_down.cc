// RemovedLeadersStepDown: who is to lead no longer once it is no voter, does
// not.
#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> RemovedLeadersStepDown(const Step& step,
                                                const Ghost& /*ghost*/) {
  if (!step.steps_down || step.after.role != raft::Role::kLeader) {
    return std::nullopt;
  }
  // Of a joint membership, both halves lead.
  for (const auto voters : {step.voters, step.voters_outgoing}) {
    if (std::ranges::find(voters, step.node) != voters.end()) {
      return std::nullopt;
    }
  }
  return Violation{"removed_leaders_step_down",
                   fmt::format("node {} still leads term {} although it is not "
                               "a voter and step_down_on_removal is set",
                               step.node, step.after.term),
                   "still_leader"};
}

}  // namespace invariants

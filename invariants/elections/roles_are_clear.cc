// RolesAreClear: who leads knows it, and who campaigns knows no leader.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> RolesAreClear(const Step& step,
                                       const Ghost& /*ghost*/) {
  if (!step.after.up) return std::nullopt;
  const bool leads = step.after.role == raft::Role::kLeader;
  if (step.after.role == raft::Role::kFollower ||
      step.after.lead == (leads ? step.node : raft::kNone)) {
    return std::nullopt;
  }
  return Violation{
      "roles_are_clear",
      fmt::format(
          "node {} is {} term {} but records node {} as the leader (0: none)",
          step.node, leads ? "the leader of" : "a candidate in",
          step.after.term, step.after.lead),
      leads ? "leader" : "candidate"};
}

}  // namespace invariants

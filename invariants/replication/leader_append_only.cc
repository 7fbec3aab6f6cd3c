// A leader never removes or replaces entries of its log (Raft paper, figure
// 3).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> LeaderAppendOnly(const Step& step, const Ghost&) {
  if (step.truncated_from == 0) return std::nullopt;
  const bool leads = step.before.role == raft::Role::kLeader &&
                     step.after.role == raft::Role::kLeader &&
                     step.before.term == step.after.term;
  if (!leads) return std::nullopt;
  return Violation{
      "leader_append_only",
      fmt::format("leader {} of term {} truncated its own log from index {}",
                  step.node, step.after.term, step.truncated_from),
      "truncated"};
}

}  // namespace invariants

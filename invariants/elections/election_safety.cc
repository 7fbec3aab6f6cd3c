// At most one node leads a term, and none is elected in it twice (Raft paper,
// figure 3).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> ElectionSafety(const Step& step, const Ghost& ghost) {
  if (!BecameLeader(step)) return std::nullopt;
  const auto leader = ghost.LeaderOf(step.after.term);
  if (!leader) return std::nullopt;
  if (*leader == step.node) {
    // Its log may differ from the one that it led with before.
    return Violation{"election_safety",
                     fmt::format("node {} was elected twice in term {}",
                                 step.node, step.after.term),
                     "elected_twice"};
  }
  return Violation{"election_safety",
                   fmt::format("nodes {} and {} were both elected in term {}",
                               *leader, step.node, step.after.term),
                   "two_leaders"};
}

}  // namespace invariants

// While a node is up its commit index never goes back, and applied <= commit
// <= last index (Raft paper, figure 2).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> CommitNeverRetreats(const Step& step, const Ghost&) {
  if (!step.after.up) return std::nullopt;
  if (step.before.up && step.after.commit < step.before.commit) {
    return Violation{
        "commit_never_retreats",
        fmt::format("node {} lowered its commit index from {} to {}", step.node,
                    step.before.commit, step.after.commit),
        "decreased"};
  }
  if (step.after.applied <= step.after.commit &&
      step.after.commit <= step.after.last_index) {
    return std::nullopt;
  }
  return Violation{
      "commit_never_retreats",
      fmt::format("node {} has applied index {}, commit index {} and last "
                  "index {}; expected applied <= commit <= last",
                  step.node, step.after.applied, step.after.commit,
                  step.after.last_index),
      "out_of_range"};
}

}  // namespace invariants

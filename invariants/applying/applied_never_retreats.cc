// What a node was told is applied it does not forget while it is up, and is
// never more than the state machine has applied: or it would hand out entries
// twice (Raft paper §5.3, figure 2). NodeView::noted is what is judged.
#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> AppliedNeverRetreats(const Step& step,
                                              const Ghost& /*ghost*/) {
  if (!step.after.up) return std::nullopt;
  if (step.before.up && step.after.noted < step.before.noted) {
    return Violation{
        "applied_never_retreats",
        fmt::format("node {} lowered its applied index from {} to {}",
                    step.node, step.before.noted, step.after.noted),
        "decreased"};
  }
  // What a snapshot covers that waits to be written is passed over.
  const raft::Index most = std::max(step.after.applied, step.accepted_snapshot);
  if (step.after.noted <= most) return std::nullopt;
  return Violation{"applied_never_retreats",
                   fmt::format("node {} has applied index {}, but its state "
                               "machine has applied only up to index {}",
                               step.node, step.after.noted, step.after.applied),
                   "ahead_of_state_machine"};
}

}  // namespace invariants

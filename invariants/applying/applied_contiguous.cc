// Entries are applied one after the other, without a gap and none twice (Raft
// paper §5.3).
#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> AppliedContiguous(const Step& step, const Ghost&) {
  if (!step.after.up) return std::nullopt;
  // A node that comes back has its newest snapshot.
  raft::Index applied =
      step.before.up ? step.before.applied : step.durable.snapshot_index;
  const raft::Index snapshot =
      step.installed == nullptr ? 0 : step.installed->index;
  for (const raft::Entry& entry : step.applied) {
    // The snapshot may have come between any two of the step's entries.
    if (entry.index != applied + 1 && snapshot > applied) applied = snapshot;
    if (entry.index != applied + 1) {
      return Violation{
          "applied_contiguous",
          fmt::format(
              "node {} applied entry {}, but the next entry to apply was {}",
              step.node, entry.index, applied + 1),
          "out_of_order"};
    }
    applied = entry.index;
  }
  applied = std::max(applied, snapshot);
  if (step.after.applied == applied) return std::nullopt;
  return Violation{
      "applied_contiguous",
      fmt::format(
          "node {} reports applied index {}, but its last applied entry is {}",
          step.node, step.after.applied, applied),
      "wrong_applied_index"};
}

}  // namespace invariants

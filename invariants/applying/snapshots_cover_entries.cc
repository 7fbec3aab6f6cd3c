// What a snapshot covers that a node has accepted, it does not apply one by
// one: it goes by the membership of the snapshot already.
#include <fmt/format.h>

#include "invariants/checks.h"
#include "invariants/remember.h"

namespace invariants {

std::optional<Violation> SnapshotsCoverEntries(const Step& step,
                                               const Ghost& /*ghost*/) {
  if (step.applied.empty()) return std::nullopt;
  const raft::Index accepted = step.accepted_when_handed_out
                                   ? *step.accepted_when_handed_out
                                   : AcceptedBy(step);
  if (step.applied.front().index > accepted) return std::nullopt;
  return Violation{"snapshots_cover_entries",
                   fmt::format("node {} applied entry {} after accepting a "
                               "snapshot at index {}, which covers that entry",
                               step.node, step.applied.front().index, accepted),
                   "covered_entry_applied"};
}

}  // namespace invariants

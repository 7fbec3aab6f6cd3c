// Whom a node asks for its vote, and who refuses it in an older term and says
// what it knows to be committed, is believed if that entry is there: what is
// committed remains so. Or the node may never hear of it (found by a campaign).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> ClaimsAreHeard(const Step& step,
                                        const Ghost& /*ghost*/) {
  if (!step.delivered || !step.delivered->claimed || !step.asks_sender ||
      !step.after.up || step.delivered->term >= step.before.term ||
      step.before.role == raft::Role::kLeader) {
    return std::nullopt;
  }
  const raft::EntryId& claimed = *step.delivered->claimed;
  if (step.after.commit >= claimed.index ||
      step.log->TermAt(claimed.index) != claimed.term) {
    return std::nullopt;
  }
  return Violation{
      "claims_are_heard",
      fmt::format(
          "node {} (term {}) learned from node {} (term {}) that entry {} is "
          "committed and has that entry, but its commit index is still {}",
          step.node, step.after.term, step.delivered->from,
          step.delivered->term, claimed.index, step.after.commit),
      "commit_index_ignored"};
}

}  // namespace invariants

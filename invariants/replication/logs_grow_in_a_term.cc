// As long as a node stays in a term, it keeps the entries of that term: they
// all come from its one leader, whose log only grows (Raft paper §5.3).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> LogsGrowInATerm(const Step& step,
                                         const Ghost& /*ghost*/) {
  if (step.truncated_from == 0 || !step.before.up || !step.after.up ||
      step.before.term != step.after.term) {
    return std::nullopt;
  }
  // A crash may leave a log that ends with a term that the node does not know.
  const raft::EntryId last = step.last_before;
  if (last.term != step.after.term) return std::nullopt;
  if (last.index <= step.after.last_index) {
    const auto term = step.log->TermAt(last.index);
    // Nothing is known of what a snapshot has replaced.
    if (!term || *term == last.term) return std::nullopt;
  }
  return Violation{
      "logs_grow_in_a_term",
      fmt::format("node {} is still in term {} but lost entry {} of that term",
                  step.node, step.after.term, last.index),
      "entry_lost"};
}

}  // namespace invariants

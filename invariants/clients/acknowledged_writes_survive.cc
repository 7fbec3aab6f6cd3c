// A write that a client was told of was committed, and every later leader has
// it (Raft paper §8).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> AcknowledgedWritesSurvive(const Step& step,
                                                   const Ghost& ghost) {
  for (const Answer& answer : step.answered) {
    if (answer.is_read || answer.index <= step.after.commit) continue;
    return Violation{
        "acknowledged_writes_survive",
        fmt::format("node {} acknowledged entry {} to client {}, but its "
                    "commit index is only {}",
                    step.node, answer.index, answer.client, step.after.commit),
        "not_committed"}
        .About(answer.client, answer.sequence);
  }
  if (!BecameLeader(step) || !ghost.acknowledged || step.log == nullptr) {
    return std::nullopt;
  }
  const Ghost::Acknowledged& write = *ghost.acknowledged;
  if (write.term == 0 || write.answered_in >= step.after.term ||
      write.index + 1 < step.after.first_index) {
    return std::nullopt;
  }
  const auto term = step.log->TermAt(write.index);
  if (term && *term == write.term) return std::nullopt;
  return Violation{
      "acknowledged_writes_survive",
      fmt::format("node {} leads term {} without entry {} of term {}, which "
                  "was acknowledged to a client in term {}; its log has {} "
                  "at that index",
                  step.node, step.after.term, write.index, write.term,
                  write.answered_in,
                  term ? fmt::format("term {}", *term) : "no entry"),
      "missing_on_leader"};
}

}  // namespace invariants

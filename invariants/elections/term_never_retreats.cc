// A term never goes back, and no crash forgets one that others were told (Raft
// paper, figure 2).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> TermNeverRetreats(const Step& step,
                                           const Ghost& ghost) {
  if (!step.after.up) return std::nullopt;
  raft::Term least =
      step.before.up ? step.before.term : ghost.PromiseOf(step.node);
  if (step.after.term < least) {
    return Violation{"term_never_retreats",
                     fmt::format("node {} went back from term {} to term {}",
                                 step.node, least, step.after.term),
                     "decreased"};
  }
  if (step.sent.empty()) return std::nullopt;
  // Answers leave in the order of the writes that they waited for.
  least = ghost.PromiseOf(step.node);
  for (const raft::Message& message : step.sent) {
    if (!PromisesTerm(message)) continue;
    if (message.term < least) {
      return Violation{"term_never_retreats",
                       fmt::format("node {} responded to node {} in term {} "
                                   "after it had sent a response in term {}",
                                   step.node, message.to, message.term, least),
                       "response_term_decreased"}
          .About(message);
    }
    least = message.term;
  }
  return std::nullopt;
}

}  // namespace invariants

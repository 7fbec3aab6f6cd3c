// All that clients were told can be explained by one copy of the store, asked
// one thing after the other, each between its call and its answer (Raft paper
// §8; Herlihy and Wing 1990). Asked at the end of a run; see linearizability/.
#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> Linearizable(const Step& step, const Ghost&) {
  if (step.no_order.empty()) return std::nullopt;
  return Violation{"linearizability", std::string(step.no_order),
                   "no_linearization"};
}

}  // namespace invariants

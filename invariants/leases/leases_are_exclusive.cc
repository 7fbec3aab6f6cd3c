// While a leader may answer reads by its lease, nobody else is elected (Raft
// thesis §6.4.1).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> LeasesAreExclusive(const Step& step,
                                            const Ghost& /*ghost*/) {
  if (step.leaseholder == raft::kNone) return std::nullopt;
  return Violation{"leases_are_exclusive",
                   fmt::format("node {} was elected in term {} while leader {} "
                               "of an earlier term still holds a read lease",
                               step.node, step.after.term, step.leaseholder),
                   "elected_during_lease"};
}

}  // namespace invariants

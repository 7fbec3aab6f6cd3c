#include "invariants/leases_are_exclusive.h"

#include <fmt/format.h>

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

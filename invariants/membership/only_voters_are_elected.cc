// OnlyVotersAreElected: who is no voter is not elected.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> OnlyVotersAreElected(const Step& step,
                                              const Ghost& /*ghost*/) {
  if (step.elected_voter.value_or(true)) return std::nullopt;
  return Violation{"only_voters_are_elected",
                   fmt::format("node {} was elected in term {} but is not a "
                               "voter in its own membership",
                               step.node, step.after.term),
                   "not_a_voter"};
}

}  // namespace invariants

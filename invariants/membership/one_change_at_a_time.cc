// OneChangeAtATime: no membership change overtakes another.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> OneChangeAtATime(const Step& step,
                                          const Ghost& /*ghost*/) {
  if (step.unapplied_changes <= 1) return std::nullopt;
  return Violation{
      "one_change_at_a_time",
      fmt::format("leader {} of term {} appended a membership change while its "
                  "log had unapplied ones ({})",
                  step.node, step.after.term, step.unapplied_changes - 1),
      "overlapping_changes"};
}

}  // namespace invariants

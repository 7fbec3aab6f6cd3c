// StateMachinesAgree: equal logs give equal states.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> StateMachinesAgree(const Step& step,
                                            const Ghost& ghost) {
  if (step.state_hash == 0 || step.after.applied >= ghost.applied.size()) {
    return std::nullopt;
  }
  const uint64_t known = ghost.applied[step.after.applied].state;
  if (known == 0 || known == step.state_hash) return std::nullopt;
  return Violation{
      "state_machines_agree",
      fmt::format("the state machine of node {} at index {} has hash {:016x}, "
                  "but hash {:016x} was recorded for that index before",
                  step.node, step.after.applied, step.state_hash, known),
      "different_state"};
}

}  // namespace invariants

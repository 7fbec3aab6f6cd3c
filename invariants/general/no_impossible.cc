// No node sends what no correct node sends.
#include <fmt/format.h>

#include "invariants/checks.h"
#include "invariants/keys/message_key.h"

namespace invariants {

std::optional<Violation> NoImpossible(const Step& step, const Ghost&) {
  if (step.impossible.empty()) return std::nullopt;
  return Violation{"no_impossible",
                   fmt::format("node {}: {}", step.node, step.impossible),
                   KeyOfMessage(step.impossible)};
}

}  // namespace invariants

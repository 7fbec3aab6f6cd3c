// The library never finds itself in a state that it takes for impossible.
#include <fmt/format.h>

#include "invariants/checks.h"
#include "invariants/keys/message_key.h"

namespace invariants {

std::optional<Violation> NoPanic(const Step& step, const Ghost&) {
  if (step.panic.empty()) return std::nullopt;
  return Violation{"no_panic",
                   fmt::format("node {}: {}", step.node, step.panic),
                   KeyOfMessage(step.panic)};
}

}  // namespace invariants

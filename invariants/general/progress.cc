// Progress: when all is well for long enough, a cluster gets on with it.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> Progress(const Step& step, const Ghost& /*ghost*/) {
  if (!step.settled || step.settled->missing.empty()) return std::nullopt;
  return Violation{"progress",
                   fmt::format("after {} rounds of the liveness phase, {}",
                               step.settled->rounds, step.settled->missing),
                   step.settled->key};
}

}  // namespace invariants

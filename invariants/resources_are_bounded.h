// A node's files and client sessions stay within their limits. The simulator
// counts them from the outside: harness/world/disk_usage.h and
// harness/world/bounded_sessions.h.
#pragma once

#include <optional>

#include "invariants/ghost.h"
#include "invariants/view.h"

namespace invariants {

std::optional<Violation> ResourcesAreBounded(const Step& step,
                                             const Ghost& ghost);

}  // namespace invariants

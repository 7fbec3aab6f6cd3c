// A leader sends every peer a heartbeat each heartbeat_tick ticks, and no tick
// in between sends one (Raft paper §5.2). Checked in the atomic I/O mode, where
// a message leaves in the step that causes it.
#pragma once

#include <optional>

#include "invariants/ghost.h"
#include "invariants/view.h"

namespace invariants {

std::optional<Violation> HeartbeatsAreRegular(const Step& step,
                                              const Ghost& ghost);

}  // namespace invariants

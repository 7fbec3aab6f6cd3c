// A leader confirms a read when, and only when, a quorum has answered
// heartbeats that were sent after the read started (Raft thesis §6.4). A sole
// voter or a lease needs no heartbeats. Heartbeat contexts are compared, never
// decoded. Checked in the atomic I/O mode, where a message leaves in the step
// that causes it.
#pragma once

#include <optional>

#include "invariants/node_memory.h"
#include "invariants/view.h"

namespace invariants {

// Applies the step to `memory`, and returns what ReadsAreConfirmed does.
// REQUIRES: step.reads is set and the node is up.
std::optional<Violation> TrackReads(const Step& step, ReadMemory& memory);

}  // namespace invariants

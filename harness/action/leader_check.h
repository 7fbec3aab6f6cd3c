// Checks what leaders believe about other nodes, between two actions.
//
// The invariants see only the node that an action touches. An action on another
// node, such as a wipe, can make a leader's belief false, which the invariants
// report at the leader's next action.
#pragma once

#include <optional>

#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// Returns the first violation of match_is_durable or leases_rest_on_promises.
// Returns nothing for a subject, whose disks and promises are unknown.
std::optional<invariants::Violation> CheckLeaders(const World& world);

}  // namespace harness

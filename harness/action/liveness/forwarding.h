// The part of the liveness phase that tests forwarding.
#pragma once

#include "harness/action/liveness/core.h"
#include "harness/action/liveness/rounds.h"
#include "harness/world/world.h"
#include "invariants/reason.h"

namespace harness {

// Sends a write, unless proposal forwarding is off there, and then a read to a
// healthy follower, and to no other node. Returns what is wrong if one of them
// gets no response. REQUIRES: Missing (demands.h) is empty.
invariants::Reason AskAFollower(const World& world, const Outside& outside,
                                Rounds& rounds);

}  // namespace harness

// The check of elections_have_a_quorum.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/world/world.h"
#include "invariants/view.h"
#include "raft/types.h"

namespace harness::subject {

// `before` is the node's membership before the step, and `changed` the mask of
// the nodes that a membership change has named.
// REQUIRES: the world's ghost state does not have the step yet.
std::optional<invariants::Violation> CheckElectionQuorum(
    const World& world, const invariants::Step& step,
    const raft::ConfState& before, uint64_t changed);

}  // namespace harness::subject

// The invariants that only runs of raft::Node have. harness/node_sim checks
// them.
#pragma once

#include <span>

#include "invariants/all.h"

namespace invariants {

// Their rows have no function.
std::span<const Invariant> NodeInvariants();

}  // namespace invariants

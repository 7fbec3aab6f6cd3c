// The invariants that only runs of raft::Node have, and how those of the core
// apply to them. harness/node_sim checks both.
#pragma once

#include <span>
#include <string_view>

#include "invariants/all.h"

namespace invariants {

// Their rows have no function.
std::span<const Invariant> NodeInvariants();

// Why runs of raft::Node do not check this row of All(). Empty if they do.
std::string_view WhyNotForNode(std::string_view name);

// The rows of All() that relate a message to the input that caused it. A node
// sends its messages later, so these are checked a second time, against a step
// that has the messages which its core has queued.
std::span<const Invariant* const> CauseInvariants();

}  // namespace invariants

// What the nodes and clients of a stalled cluster still wait for. It is derived
// from their states, in the same way for the core, raft::Node and subjects.
#pragma once

#include <string>
#include <vector>

#include "harness/world/world.h"
#include "raft/types.h"

namespace harness {

// Returns sentences that call the node "It". REQUIRES: the node is up.
std::string WaitsOfNode(const World& world, raft::NodeId id);

// Returns one sentence for each open call.
std::vector<std::string> WaitsOfClients(const World& world);

}  // namespace harness

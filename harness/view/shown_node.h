// ShowNode: what the views show of one node at one moment.
#pragma once

#include "harness/view/frames.h"
#include "harness/view/shown_entries.h"
#include "harness/world/world.h"
#include "raft/types.h"

namespace harness {

// Adds the node's last entries to `entries`. REQUIRES: world.Knows(id).
ShownNode ShowNode(const World& world, raft::NodeId id, ShownEntries& entries);

}  // namespace harness

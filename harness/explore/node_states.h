// The states of single nodes, in a form that is the same for every Raft.
#pragma once

#include <string>

#include "harness/explore/parts.h"

namespace harness {

// Returns a line of JSON for each distinct combination of id, role, term, vote,
// commit index and log among the running nodes in `parts`. The lines are
// sorted.
std::string ListNodeStates(const Parts& parts);

}  // namespace harness

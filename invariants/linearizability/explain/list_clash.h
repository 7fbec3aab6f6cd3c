// One or two operations on a list that have no order, whatever the others did.
//
// As long as nobody replaces a list it only grows: of two reads one saw the
// beginning of what the other saw, and what was appended before a read is in
// it.
#pragma once

#include <vector>

#include "invariants/linearizability/finding.h"

namespace lin {

// Positions in the part, sorted. Empty if it finds none, which proves nothing.
// REQUIRES: the part is of the model list.
std::vector<uint32_t> FindListClash(const History& history, Part part);

}  // namespace lin

// Counts of a counter that others count, too, so that nobody can say where it
// stood.
#pragma once

#include <cstdint>
#include <vector>

#include "invariants/linearizability/finding.h"
#include "invariants/linearizability/model.h"

namespace lin {

// A counter that may have begun anywhere: whoever sees it first is right.
const Model& CountsAmongOthers();

// The fewest operations of a counter that show that it cannot have come from 0
// to what one of them saw: that one, and what must have been added before.
// Positions in the part, sorted; empty if there are none, which proves nothing.
// REQUIRES: the part is of a counter.
std::vector<uint32_t> FindCountClash(const History& history, Part part);

}  // namespace lin

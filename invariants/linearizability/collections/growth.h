// Growth: decides a set from which nothing is ever removed, in linear time but
// for a sort.
//
// What was read of all of it at one time holds what was read before; so the
// reads have one order, by how many elements they saw, and each element came
// between two of them. If it was added more than once, the one that was called
// first can always have been the one that counted. What is left to say is
// whether all that, one after the other, fits into the times of the calls.
#pragma once

#include "invariants/linearizability/finding.h"

namespace lin {

// kUndecided, without more, if something may have been removed. REQUIRES: the
// part is of the model `set`.
Finding CheckGrowth(const History& history, Part part);

}  // namespace lin

// The definition of a conflict, tried out on every order: slow, and so plain
// that it cannot be wrong. What clash.h and shrink.h are tested against.
#pragma once

#include <cstdint>
#include <string>

#include "invariants/linearizability/finding.h"
#include "invariants/linearizability/model.h"

namespace lin {

// Whether these operations (bits, by position) have no order even where every
// other one that changes something may have taken effect or not, once, while it
// was open, and every other one that only sees something saw anything.
// REQUIRES: at most 32 operations, all of one object of the model.
bool IsConflict(const History& history, const Model& model, uint32_t members);

// What is wrong with a conflict that claims to stand alone: that it is none,
// that one of it can be left out though the finding says that none can, or that
// another one has less than half as many operations. Empty if nothing is.
// REQUIRES: the same.
std::string WrongWithConflict(const History& history, const Model& model,
                              const Finding& finding);

}  // namespace lin

// Answer: what an object says when it is asked, for making histories.
#pragma once

#include <cstdint>

#include "invariants/linearizability/model.h"

namespace lin {

// Gives the operation the result that the object would give in this state; to
// mutations that may tell one, only if `tells`. `which` chooses where several
// are right. REQUIRES: the model is one of Models().
void Answer(const Model& model, const State& state, bool tells, uint64_t which,
            Values& values, Operation& operation);

}  // namespace lin

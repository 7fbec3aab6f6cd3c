// Which model a history is of, by what was called.
#pragma once

#include <string>

#include "harness/lin/calls/calls.h"
#include "invariants/linearizability/model.h"

namespace harness {

// The name of one that lin::FindModel knows. `versions`: values are pairs of a
// version and a value.
std::string ChooseModel(CallLog& log, bool versions);

// The model's verb for a function; a verb that the model does not know if there
// is none.
lin::Verb VerbIn(const lin::Model& model, Function function);

}  // namespace harness

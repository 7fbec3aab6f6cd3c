// The models that apply to a subject.
#pragma once

#include "harness/explore/model.h"
#include "harness/subject/rules.h"
#include "raft/base/error.h"

namespace harness {

// kBadConfig if the model has a bound that a search of this subject would
// ignore.
raft::Result<void> CheckBounds(Model model, const subject::Rules& rules);

}  // namespace harness

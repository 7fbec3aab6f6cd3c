// The models that apply to a subject.
#pragma once

#include "harness/backends/subject/rules.h"
#include "harness/explore/model.h"
#include "raft/base/error.h"

namespace harness {

// kBadConfig if the model has a bound that a search of this subject would
// ignore.
raft::Result<void> CheckBounds(Model model, const subject::Rules& rules);

}  // namespace harness

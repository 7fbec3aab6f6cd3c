// The budget of the linearizability check at the end of a run.
#pragma once

#include "invariants/linearizability/finding.h"

namespace harness {

// For each part of a history. It is far more than a run needs.
inline lin::Budget BudgetOfARun() {
  lin::Budget budget;
  budget.steps = 2'000'000;
  budget.bytes = 200'000'000;
  return budget;
}

}  // namespace harness

// Splice: shortens a long run by joining its start to its end.
//
// Removing a small part of a long run costs a long replay, and rarely works:
// the rest of the run takes another course. But most violations need only the
// last few hundred actions, after any start that leaves the cluster in a
// similar state. Such a candidate is short, so thousands can be tried.
#pragma once

#include "harness/trace/minimize/budget.h"
#include "harness/trace/minimize/shrinker.h"

namespace harness::minimize {

// Shortens the best run of `shrinker`, whose budget is `budget`. `at_end` is as
// in TrialResult.
void Splice(Shrinker& shrinker, const Budget& budget, bool at_end);

}  // namespace harness::minimize

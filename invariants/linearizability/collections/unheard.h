// Unheard: dequeues that nobody heard of, which may have taken anything.
#pragma once

#include <functional>

#include "invariants/linearizability/collections/stays.h"
#include "invariants/linearizability/finding.h"

namespace lin {

// Decides a queue, stack or priority queue by `order`, which passes over
// Stays::unheard (OrderQueue and so on). If that finds a conflict in which
// something is that was never seen to come out, one of those may have taken it:
// all ways to say which are tried, as far as the budget goes, and none that
// does not end that conflict.
Finding OrderWithUnheard(Stays stays,
                         const std::function<Finding(const Stays&)>& order,
                         const Budget& budget);

}  // namespace lin

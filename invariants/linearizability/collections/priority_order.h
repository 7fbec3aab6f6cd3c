// PriorityOrder: decides a priority queue in O(n log n) if nothing was put in
// twice.
//
// Whatever is greater than an element does not matter to it. So they are looked
// at from the least on: each is put in as late and taken out as soon as may be,
// at a moment when nothing less is there; and if there is none there is no
// order.
#pragma once

#include "invariants/linearizability/collections/stays.h"
#include "invariants/linearizability/finding.h"

namespace lin {

// Passes over Stays::unheard: nothing else was taken. Never kUndecided.
Finding OrderPriorityQueue(const Stays& stays);

}  // namespace lin

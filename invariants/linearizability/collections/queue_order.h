// QueueOrder: decides a queue in O(n log n) if nothing was put in twice.
//
// What was put in first comes out first: so there must be one order of all
// elements in which none comes before another one that was put in, or taken
// out, before it was. If there is, all fits into the slots (Henzinger, Sezgin
// and Vafeiadis 2013). A dequeue that found nothing is an element that came and
// went at once, at a moment when nothing else was surely there. What one drain
// took must have its order, too.
#pragma once

#include "invariants/linearizability/collections/stays.h"
#include "invariants/linearizability/finding.h"

namespace lin {

// Passes over Stays::unheard: nothing else was taken. kUndecided only if drains
// and dequeues that found nothing are in each other's way.
Finding OrderQueue(const Stays& stays);

}  // namespace lin

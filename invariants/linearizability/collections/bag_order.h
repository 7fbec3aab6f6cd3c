// BagOrder: decides an unordered queue in O(n) but for a sort, if nothing was
// put in twice.
//
// Each element is put in as late and taken out as soon as may be. That keeps no
// other from anything; and a dequeue that found nothing needs only a moment at
// which nothing is surely there.
#pragma once

#include "invariants/linearizability/collections/stays.h"
#include "invariants/linearizability/finding.h"

namespace lin {

// Passes over Stays::unheard: nothing else was taken. Never kUndecided.
Finding OrderBag(const Stays& stays);

}  // namespace lin

// StackOrder: decides a stack in O(n log n) if nothing was put in twice.
//
// Two elements that are there at the same time are one above the other: one
// comes later and goes sooner. So of a time in which something is surely there
// in each slot, one element must have lain below all: it was put in before, and
// taken out after. Any that can have done so may be taken for it, as the others
// can stay above it. What is left are shorter times, each to be looked at in
// the same way. An element that is surely there in no slot can come and go at
// once, and matters to nobody.
#pragma once

#include "invariants/linearizability/collections/stays.h"
#include "invariants/linearizability/finding.h"

namespace lin {

// Passes over Stays::unheard: nothing else was taken. Never kUndecided.
Finding OrderStack(const Stays& stays);

}  // namespace lin

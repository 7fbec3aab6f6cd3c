// Times of files, made those of a history.
#pragma once

#include "invariants/linearizability/history.h"

namespace harness {

// In a history no two calls are at the same time, nor is one at the time of a
// return. Where a file has such times, what is at the same time was concurrent:
// all times are replaced by their places, and History::clock remembers them.
// REQUIRES: the operations are in the order of their calls.
void Untie(lin::History& history);

}  // namespace harness

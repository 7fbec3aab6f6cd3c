// Trail: from a state that was found, back to how it comes about.
#pragma once

#include <optional>

#include "harness/explore/expander.h"
#include "harness/explore/state.h"
#include "harness/trace/trace.h"

namespace harness {

// The schedule on which `fall` was found, as a trace with fingerprints: it is
// made again from the first state, by what is kept of the states on the way,
// and then by Apply in one world. REQUIRES: the state of `fall` was found, and
// something falls. If a subject's violation does not recur, its session has an
// error.
Trace TrailOf(Search& search, const Search::Fall& fall);

// The actions up to an attempt that does not return, and then its own. Without
// an attempt, those of the start.
Trace UnfinishedTrailOf(Search& search, const Stepper& running);

}  // namespace harness

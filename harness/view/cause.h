// Finds the steps at which the call or message of a violation began.
#pragma once

#include "harness/view/frames.h"

namespace harness {

// Sets the violation's `cause` and the steps' marks. `record` is that of the
// run. REQUIRES: the frames have their calls.
void MarkCause(const Record& record, Frames& frames);

}  // namespace harness

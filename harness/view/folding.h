// Folds consecutive ticks and rounds of threads that have no visible effect.
#pragma once

#include "harness/view/frames.h"

namespace harness {

// Merges the last step into the one before it if both are of that kind.
void FoldLastStep(Frames& frames);

}  // namespace harness

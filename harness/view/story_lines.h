// Numbers the sentences of an explanation, and shortens those that repeat.
#pragma once

#include <span>
#include <string>

#include "harness/view/frames.h"

namespace harness {

// `story` has a sentence for each step; an empty one is omitted. Consecutive
// ticks without an effect share a line. In the liveness phase, a sequence that
// repeats earlier lines is one line that refers to them.
std::string NumberedLines(const Frames& frames,
                          std::span<const std::string> story);

}  // namespace harness

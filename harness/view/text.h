// Text: a trace for a terminal, a column per node and time downwards.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "harness/view/frames.h"

namespace harness {

// UTF-8; about 120 columns wide, more if there are many nodes.
// With a `width`, the lanes fit into it, if each can have eight columns: labels
// are shortened for that.
std::string StepsText(const Frames& frames, std::optional<size_t> width);

}  // namespace harness

// Text: a trace for a terminal, a column per node and time downwards.
#pragma once

#include <cstddef>
#include <string>

#include "harness/view/frames.h"

namespace harness {

// UTF-8; about 120 columns wide, more if there are many nodes.
std::string TextOf(const Frames& frames);
// With lanes that fit into `width` columns, if each can have eight: labels are
// shortened for that.
std::string TextOf(const Frames& frames, size_t width);

}  // namespace harness

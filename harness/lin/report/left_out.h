// What is no part of a history, in words.
#pragma once

#include <string>

#include "harness/lin/calls/calls.h"

namespace harness {

// `2 operations that failed, 1 read that says nothing`; empty if nothing is
// left out.
std::string InWords(const LeftOut& left_out);

}  // namespace harness

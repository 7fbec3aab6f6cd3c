// Words for the `option` of an action, as comments in trace files.
#pragma once

#include <string>

#include "harness/action/action.h"
#include "harness/world/setup.h"

namespace harness {

// Empty if the option needs no explanation. Faults have names instead.
std::string DecodeOption(const Action& action, const Setup& setup);

}  // namespace harness

// Writes a history as lin-ops-1 (docs/history-formats.md), in the notation of
// EDN, which has one for every value.
#pragma once

#include <string>

#include "harness/lin/loaded.h"

namespace harness {

// What is read of this is the same history, but that keys are called by their
// numbers.
std::string WriteLinOps(const Loaded& loaded);

}  // namespace harness

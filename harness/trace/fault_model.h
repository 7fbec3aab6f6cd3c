// Which settings of a run may be to blame for its violation.
#pragma once

#include <string_view>

#include "harness/world/setup.h"

namespace harness {

// The setup by which a violation is inside or outside the fault model. Every
// model has jitter=off, which excuses only a lack of progress.
inline Setup JudgedSetup(Setup setup, std::string_view invariant) {
  if (invariant != "progress") setup.jitter = 1;
  return setup;
}

}  // namespace harness

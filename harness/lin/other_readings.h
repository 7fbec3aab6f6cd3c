// Other ways to read a file whose history is not linearizable.
#pragma once

#include <string>
#include <vector>

#include "harness/lin/loaded.h"
#include "harness/lin/rules.h"
#include "invariants/linearizability/check.h"

namespace harness {

struct OtherReading {
  std::string options;  // As a user types them.
  std::string meaning;  // Completes "The history is linearizable if".
  Rules rules;
};

// The readings that may remove the report's conflicts, the most likely first.
// The caller checks them.
std::vector<OtherReading> OtherReadings(const Loaded& loaded,
                                        const lin::Report& report,
                                        const Rules& rules);

}  // namespace harness

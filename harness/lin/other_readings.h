// Other ways to read a file that may change its verdict.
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
  std::string dismissal = {};  // Of a stricter one: options that rule it out.
};

// The readings that may remove the report's conflicts, the most likely first.
// The caller checks them.
std::vector<OtherReading> OtherReadings(const Loaded& loaded,
                                        const lin::Report& report,
                                        const Rules& rules);

// The readings under which a failure, or a pass, must hold as well. Their
// `meaning` is the error to report if it does not; that of a stricter reading
// completes "the history".
std::vector<OtherReading> SuspectReadings(const Loaded& loaded,
                                          const lin::Report& report,
                                          const Rules& rules);
std::vector<OtherReading> StricterReadings(const Loaded& loaded,
                                           const lin::Report& report,
                                           const Rules& rules);

}  // namespace harness

// The edge counters that SanitizerCoverage adds to a program.
#pragma once

#include <cstdint>

namespace harness {

// The range [begin, end). Both are null if no code is instrumented.
struct CounterRange {
  uint8_t* begin = nullptr;
  uint8_t* end = nullptr;
};

// Returns the 8-bit counters of all instrumented edges of this program.
CounterRange EdgeCounters();

}  // namespace harness

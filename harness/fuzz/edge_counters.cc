// This file must not contain an instrumented function. The compiler would
// rename its own references to the two symbols below, they would stay null, and
// libFuzzer would receive no counters.
#include "harness/fuzz/edge_counters.h"

#include <cstdint>

// The linker defines these names.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] uint8_t __start___sancov_cntrs[];
extern "C" [[gnu::weak]] uint8_t __stop___sancov_cntrs[];
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

namespace harness {

#if defined(__clang__)
[[clang::no_sanitize("coverage")]]
#endif
CounterRange EdgeCounters() {
  return {.begin = __start___sancov_cntrs, .end = __stop___sancov_cntrs};
}

}  // namespace harness

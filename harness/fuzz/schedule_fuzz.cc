// No schedule of the core inside the fault model violates an invariant.
//
// Built once for each harness::Target, as TARGET.
#include <cstddef>
#include <cstdint>

#include "harness/fuzz/entry_points.h"

#ifndef TARGET
#define TARGET kAny
#endif

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" const char* __asan_default_options() {
  return harness::kClusterAsanOptions;
}

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  harness::StartCoreFuzzer(harness::Target::TARGET, *argc, *argv);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  return harness::TestCoreInput(data, size);
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size,
                                          size_t size_max, unsigned int seed) {
  return harness::MutateCoreInput(data, size, size_max, seed);
}

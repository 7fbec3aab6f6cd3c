// No schedule of the core inside the fault model violates an invariant.
// `raftproof replay` and `minimize` take a failing input.
//
// Built once for each harness::Target, as TARGET.
#include <cstddef>
#include <cstdint>
#include <memory>

#include "harness/fuzz/fuzzer.h"
#include "harness/fuzz/space.h"

#ifndef TARGET
#define TARGET kAny
#endif

namespace {

harness::ScheduleFuzzer* fuzzer = nullptr;

}  // namespace

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" const char* __asan_default_options() {
  return harness::kClusterAsanOptions;
}

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzzer = &harness::ScheduleFuzzer::Start(
      "schedule_fuzz", *argc, *argv, [](const harness::FuzzFlags& flags) {
        return std::make_unique<harness::CoreSpace>(harness::Target::TARGET, flags);
      });
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  return fuzzer->Test({data, size});
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size,
                                          size_t size_max, unsigned int seed) {
  return fuzzer->Mutate({data, size_max}, size, seed);
}

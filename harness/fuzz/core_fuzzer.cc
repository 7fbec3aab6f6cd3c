#include <cstddef>
#include <cstdint>
#include <memory>

#include "harness/fuzz/entry_points.h"
#include "harness/fuzz/fuzzer.h"
#include "harness/fuzz/space.h"

namespace harness {
namespace {

ScheduleFuzzer* core_fuzzer = nullptr;

}  // namespace

void StartCoreFuzzer(Target target, int& argc, char** argv) {
  core_fuzzer = &ScheduleFuzzer::Start(
      "schedule_fuzz", argc, argv, [target](const FuzzFlags& flags) {
        return std::make_unique<CoreSpace>(target, flags);
      });
}

int TestCoreInput(const uint8_t* data, size_t size) {
  return core_fuzzer->Test({data, size});
}

size_t MutateCoreInput(uint8_t* data, size_t size, size_t size_max,
                       uint64_t seed) {
  return core_fuzzer->Mutate({data, size_max}, size, seed);
}

}  // namespace harness

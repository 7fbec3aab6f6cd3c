// The functions of simulation.h for libFuzzer.
#include <cstddef>
#include <cstdint>
#include <utility>

#include "harness/fuzz/fuzzer.h"
#include "harness/node_sim/node_space.h"
#include "harness/node_sim/simulation.h"

namespace harness {
namespace {

// A fuzzer for one call. Its mutations draw limits for the sizes that the
// earlier inputs have shown, and each input holds its own limits.
template <typename Use>
auto WithFuzzer(const Workload& workload, const Use& use) {
  static WorkloadSizes seen;
  auto space = node_sim::MakeNodeSpace({workload});
  space->backend().sizes = seen;
  const WorkloadSizes& sizes = space->backend().sizes;
  ScheduleFuzzer fuzzer("simulation", std::move(space));
  const auto result = use(fuzzer);
  seen = sizes;
  return result;
}

}  // namespace

void FuzzSimulation(const Workload& workload, const uint8_t* data,
                    size_t size) {
  WithFuzzer(workload,
             [&](ScheduleFuzzer& fuzzer) { return fuzzer.Test({data, size}); });
}

size_t MutateSimulation(const Workload& workload, uint8_t* data, size_t size,
                        size_t size_max, unsigned int seed) {
  return WithFuzzer(workload, [&](ScheduleFuzzer& fuzzer) {
    return fuzzer.Mutate({data, size_max}, size, seed);
  });
}

}  // namespace harness

// The functions of simulation.h for libFuzzer.
#include <cstddef>
#include <cstdint>

#include "harness/fuzz/fuzzer.h"
#include "harness/node_sim/node_space.h"
#include "harness/node_sim/simulation.h"

namespace harness {
namespace {

ScheduleFuzzer FuzzerOf(const Workload& workload) {
  return {"simulation", node_sim::MakeNodeSpace({workload})};
}

}  // namespace

void FuzzSimulation(const Workload& workload, const uint8_t* data,
                    size_t size) {
  FuzzerOf(workload).Test({data, size});
}

size_t MutateSimulation(const Workload& workload, uint8_t* data, size_t size,
                        size_t size_max, unsigned int seed) {
  return FuzzerOf(workload).Mutate({data, size_max}, size, seed);
}

}  // namespace harness

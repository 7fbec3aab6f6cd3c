// The entry points of a raft_simulation's libFuzzer target.
#include <cstddef>
#include <cstdint>

#include "harness/node_sim/simulation.h"

namespace {

const harness::Workload& FuzzedWorkload() {
  static const harness::Workload workload = harness::SimulatedWorkload();
  return workload;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  harness::FuzzSimulation(FuzzedWorkload(), data, size);
  return 0;
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size,
                                          size_t size_max, unsigned int seed) {
  return harness::MutateSimulation(FuzzedWorkload(), data, size, size_max,
                                   seed);
}

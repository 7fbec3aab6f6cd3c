// The entry point of a raft_simulation's libFuzzer target.
#include <cstddef>
#include <cstdint>

#include "harness/node_sim/simulation.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static const harness::Workload workload = harness::SimulatedWorkload();
  harness::FuzzSimulation(workload, data, size);
  return 0;
}

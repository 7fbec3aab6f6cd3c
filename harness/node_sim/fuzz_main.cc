// The entry points of a raft_simulation's libFuzzer target.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/node_sim/simulation.h"

namespace {

const harness::Workload& FuzzedWorkload() {
  static const harness::Workload workload = harness::SimulatedWorkload();
  return workload;
}

}  // namespace

// With hit counts, nearly every run would be new. A later flag overrides this
// default, and so does a workload's own definition of the function.
extern "C" [[gnu::weak]] int LLVMFuzzerInitialize(int* argc, char*** argv) {
  static std::string no_counts = "-use_counters=0";
  static std::vector<char*> words(*argv, *argv + *argc + 1);
  words.insert(words.begin() + 1, no_counts.data());
  ++*argc;
  *argv = words.data();
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  harness::FuzzSimulation(FuzzedWorkload(), data, size);
  return 0;
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size,
                                          size_t size_max, unsigned int seed) {
  return harness::MutateSimulation(FuzzedWorkload(), data, size, size_max,
                                   seed);
}

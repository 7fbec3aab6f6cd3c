// Schedules for raft::Node with its disk log and kv_server's state machine.
#include <cstddef>
#include <cstdint>

#include "harness/backends/node/service_workload.h"
#include "harness/fuzz/fuzzer.h"
#include "harness/node_sim/node_space.h"

namespace {

harness::ScheduleFuzzer* fuzzer = nullptr;

}  // namespace

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" const char* __asan_default_options() {
  return harness::kClusterAsanOptions;
}

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzzer = &harness::ScheduleFuzzer::Start(
      "node_fuzz", *argc, *argv, [](const harness::FuzzFlags& flags) {
        return harness::node_sim::MakeNodeSpace(
            harness::node_sim::ServiceWorkloads(), flags);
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

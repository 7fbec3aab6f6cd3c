// Schedules for raft::Node with its disk log and kv_server's state machine.
#include <cstddef>
#include <cstdint>

#include "harness/node_sim/backend/node_session.h"
#include "harness/node_sim/service_workload.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  harness::node_sim::FuzzSchedule(harness::node_sim::ServiceWorkloads(),
                                  {reinterpret_cast<const char*>(data), size});
  return 0;
}

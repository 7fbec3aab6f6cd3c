// The program behind `raftproof` for drive=server. It is apart, so that the
// first campaign builds neither the HTTP transport nor kv_server.
#include <malloc.h>

#include "harness/backends/server/server_backend.h"
#include "harness/node_sim/simulation_command.h"

int main(int argc, char** argv) {
#ifdef M_MMAP_THRESHOLD
  // Each run would otherwise get its megabytes from the kernel again.
  mallopt(M_MMAP_THRESHOLD, 32 << 20);
  mallopt(M_TRIM_THRESHOLD, 256 << 20);
#endif
  return harness::BackendMain(
      "Test kv_server and the HTTP transport in virtual time", "kv_server",
      {.by_drive = {{harness::Drive::kServer,
                     harness::server_sim::OpenServerBackend}}},
      nullptr, argc, argv);
}

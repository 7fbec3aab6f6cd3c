// The program behind `raftproof` for drive=server. It is apart, so that the
// first campaign builds neither the HTTP transport nor kv_server.
#include "harness/backends/server/server_backend.h"
#include "harness/node_sim/simulation_command.h"

int main(int argc, char** argv) {
  return harness::BackendMain(
      "Tests kv_server and the HTTP transport in virtual time", "kv_server",
      {.by_drive = {{harness::Drive::kServer,
                     harness::server_sim::OpenServerBackend}}},
      nullptr, argc, argv);
}

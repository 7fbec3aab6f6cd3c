// The soak test: equal cycles of requests and disturbances, on a fixed set of
// keys. ResourceLevels judges the members' resources between them.
#pragma once

#include <memory>

#include "harness/backends/server/actions.h"
#include "harness/backends/server/clients.h"

namespace harness::server_sim {

// The references outlive the result.
std::unique_ptr<Interpreter> NewSoakPhase(Run& run, Servers& servers,
                                          Clients& clients);

}  // namespace harness::server_sim

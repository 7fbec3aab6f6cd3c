// The actions of phase=faults: requests and faults in any order.
#pragma once

#include <memory>

#include "harness/backends/server/actions.h"
#include "harness/backends/server/clients.h"

namespace harness::server_sim {

// The arguments outlive the result.
std::unique_ptr<Interpreter> NewFaultPhase(Run& run, Servers& servers,
                                           Clients& clients);

}  // namespace harness::server_sim

// The actions of phase=faults: requests and faults in any order.
#pragma once

#include <memory>

#include "harness/backends/server/actions.h"
#include "harness/backends/server/clients.h"
#include "harness/backends/server/requests.h"

namespace harness::server_sim {

// The arguments outlive the result.
std::unique_ptr<Interpreter> NewFaultPhase(Run& run, Servers& servers,
                                           Clients& clients,
                                           Requests& requests);

}  // namespace harness::server_sim

// The actions of the load phases. Each is a whole disturbance: it begins in a
// settled cluster, checks its demands, and lets the cluster settle again. Any
// subset of a run's actions therefore keeps the premise.
#pragma once

#include <memory>

#include "harness/backends/server/actions.h"
#include "harness/backends/server/clients.h"

namespace harness::server_sim {

// The arguments outlive the result.
std::unique_ptr<Interpreter> NewLoadPhase(Run& run, Servers& servers,
                                          Clients& clients);

}  // namespace harness::server_sim

// Checks the clients' history against the workload's model.
#pragma once

#include "harness/node_sim/backend/run_state.h"

namespace harness::node_sim {

// Reports a violation if the history is not linearizable. Returns false if the
// checker could not decide within its budget. REQUIRES: the workload has a
// model.
bool CheckHistory(RunState& run);

}  // namespace harness::node_sim

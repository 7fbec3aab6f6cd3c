// The command line of a workload's program, for optional components.
#pragma once

#include <CLI/App.hpp>

#include "harness/action/backend/table.h"
#include "harness/node_sim/workload.h"

namespace harness {

using AddCommand = void (*)(CLI::App& app, int& exit_code,
                            const BackendTable& backends);

// As SimulationMain, with a further command unless it is null.
int SimulationMainWith(AddCommand further, const Workload& workload, int argc,
                       char** argv);

}  // namespace harness

// The command line of a workload's program, for optional components.
#pragma once

#include <CLI/App.hpp>
#include <functional>
#include <string>

#include "harness/action/backend/table.h"
#include "harness/node_sim/workload.h"

namespace harness {

using AddCommand = void (*)(CLI::App& app, int& exit_code,
                            const BackendTable& backends);

// The command line of a program with one backend. `searches` adds the commands
// that follow `run`, unless it is null.
int BackendMain(const std::string& description, const std::string& tested,
                const BackendTable& backends,
                const std::function<void(CLI::App&, int& exit_code)>& searches,
                int argc, char** argv);

// As SimulationMain, with a further command unless it is null.
int SimulationMainWith(AddCommand further, const Workload& workload, int argc,
                       char** argv);

}  // namespace harness

// `raftproof rapidcheck`: schedules that RapidCheck generates and shrinks.
#pragma once

#include <CLI/App.hpp>

#include "harness/action/backend/table.h"

namespace harness {

void AddRapidCheckCommand(CLI::App& app, int& exit_code,
                          const BackendTable& backends);

}  // namespace harness

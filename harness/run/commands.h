// The subcommands `run`, `replay`, `minimize` and `explain`.
#pragma once

#include <CLI/App.hpp>

#include "harness/action/backend/table.h"

namespace harness {

// Adds the subcommand. When it is chosen, its exit code is put into
// `exit_code`: 0 nothing fell, 1 a violation, 2 bad usage.
void AddRunCommand(CLI::App& app, int& exit_code, const BackendTable& backends);

// Adds the subcommand. Exit codes: 0 nothing fell; 1 something fell, or the
// trace has fingerprints of this version and a state or an outcome is not the
// stored one; 2 a trace that cannot be read.
void AddReplayCommand(CLI::App& app, int& exit_code,
                      const BackendTable& backends);

// Adds the subcommand. Exit codes: 0 the shorter trace was written, 2 a trace
// that cannot be read or written, or under which nothing falls, 3 interrupted:
// the trace was written as short as it had become.
void AddMinimizeCommand(CLI::App& app, int& exit_code,
                        const BackendTable& backends);

void AddExplainCommand(CLI::App& app, int& exit_code,
                       const BackendTable& backends);

}  // namespace harness

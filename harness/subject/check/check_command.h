// `raftproof check-subject`: tells an adapter's author what is wrong.
#pragma once

#include <CLI/CLI.hpp>

namespace harness {

// Sets `exit_code` when the subcommand runs.
void AddCheckSubjectCommand(CLI::App& app, int& exit_code);

}  // namespace harness

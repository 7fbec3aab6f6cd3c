// The subcommands of raftproof that no campaign calls.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <string_view>

namespace harness {

// Adds those whose names `wants` accepts, but none in the program that
// ci/campaign builds (raftproof_no_tools.cc).
void AddToolCommands(CLI::App& app, int& exit_code,
                     const std::function<bool(std::string_view)>& wants);

}  // namespace harness

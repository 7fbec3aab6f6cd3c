// Starts the subcommands that are written in Python, and the server simulation.
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>

namespace harness {

struct PythonCommand {
  std::string_view name;
  std::string_view description;  // For `raftproof --help`.
};

// To add a command, list it here and in harness/flags/launcher/launch.py.
inline constexpr std::array<PythonCommand, 3> kPythonCommands = {{
    {"bugs",
     "show the mutation score: the mutants (injected bugs) and how fast each "
     "was found"},
    {"campaign",
     "run simulations on all cores, keep the violations in a store, and write "
     "reports"},
    {"chaos", "test real server processes under faults: kv_server, or yours"},
}};

bool IsPythonCommand(std::string_view name);

// Replaces this process with the command, which parses `arguments` itself.
// Returns only on failure: it prints the error and returns exit code 2.
int LaunchPythonCommand(std::string_view name,
                        std::span<const char* const> arguments);

// Replaces this process with the server simulation, which gets the same command
// line. That program has this one's path and
// `_server`. In a checkout, the program that RAFTPROOF_BUILD_SERVER names
// builds it first. Returns only on failure, with the reason.
std::string LaunchServerSimulation(int argc, char** argv);

}  // namespace harness

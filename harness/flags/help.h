// The `--help` and `--help-all` of every command that is written in C++.
//
// The first line of a command's description is its purpose. Each further line
// is the arguments of an example, which the help prints behind the command.
#pragma once

#include <CLI/App.hpp>
#include <initializer_list>

namespace harness {

// Subcommands inherit the help, so call this before adding them.
void UseHelp(CLI::App& program);

// Leaves all options of `command` to `--help-all`, except these: at most 12.
// REQUIRES: `command` has them.
void SetCommonOptions(CLI::App& command,
                      std::initializer_list<const char*> names);

}  // namespace harness

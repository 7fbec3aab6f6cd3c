// The options of `raftproof lin` that set how a file is read.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/lin/rules.h"

namespace harness {

// `rules` must outlive the parsing.
void AddRuleOptions(CLI::App& command, Rules& rules);

}  // namespace harness

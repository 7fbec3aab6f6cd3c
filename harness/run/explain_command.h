// `raftproof explain`: what a name of a report means.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/subject/built_in.h"

namespace harness {

void AddExplainCommand(CLI::App& app, int& exit_code,
                       const subject::BuiltIn& built_in = {});

}  // namespace harness

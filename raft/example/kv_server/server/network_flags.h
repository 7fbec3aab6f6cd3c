// The flags for the advertised address, peer certificates and access.
#pragma once

#include <CLI/CLI.hpp>

#include "raft/example/kv_server/server/flags.h"

namespace kv {

// Parsing fills `flags`, which outlives `app`. Call this after the --tls- flags
// are added.
void AddNetworkFlags(CLI::App& app, Flags& flags);

}  // namespace kv

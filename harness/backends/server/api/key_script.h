// A client that has keys of its own, and so can predict every response. It uses
// all routes, spellings, conditions, sessions, levels and lists of the API.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "harness/backends/server/api/script.h"

namespace harness::server_sim {

// The stored keys of all scripts start with this.
inline constexpr std::string_view kScriptKeyPrefix = "/k";

// The responses to GET /-/hash of all members, without their ids, by index.
using StoreHashes = std::map<raft::Index, std::string>;

// `number` differs from that of the run's other scripts. `settings` and
// `hashes` outlive the script. Stored traces depend on its draws.
std::unique_ptr<Script> NewKeyScript(const Settings& settings, uint64_t number,
                                     uint64_t requests, StoreHashes& hashes);

}  // namespace harness::server_sim

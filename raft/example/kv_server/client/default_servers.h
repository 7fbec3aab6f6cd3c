// Where `kv` looks for a cluster when it is given no --servers.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "raft/base/error.h"

namespace kv {

// Returns the client URLs of `ci/cluster` if one of them accepts a connection,
// and otherwise that of a kv_server with default flags. The two are different
// clusters, so a request must never be retried from one on the other. Waits up
// to `patience` for either; then kUnavailable. `tls` selects https for the
// second.
raft::Result<std::vector<std::string>> FindDefaultServers(
    bool tls, std::chrono::milliseconds patience);

}  // namespace kv

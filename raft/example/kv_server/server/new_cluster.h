// --restore and --force-new-cluster (docs/operations.md).
#pragma once

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/cluster/node/node_options.h"
#include "raft/example/kv_server/server/flags.h"

namespace kv {

// Prepares the member's directory if `flags` ask for a new cluster, and logs
// what that cluster starts with. `node` has the members and the identity mode.
raft::Result<void> PrepareNewCluster(const Flags& flags,
                                     const raft::NodeOptions& node,
                                     raft::Logger& logger);

// Called when a start has succeeded. If it was not forced, the next start with
// --force-new-cluster takes effect again.
raft::Result<void> AllowNextForce(const Flags& flags);

}  // namespace kv

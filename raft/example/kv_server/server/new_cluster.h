// --restore and --force-new-cluster (docs/recovery.md).
#pragma once

#include <string>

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

// The file exists from a forced start until a start without the flag succeeds.
// A supervisor that repeats the flag must not split the cluster once it has
// grown.
std::string ForcedPath(const Flags& flags);
// True if that file makes a start ignore --force-new-cluster.
bool IgnoresForce(const Flags& flags);

// Called when a start has succeeded. If it was not forced, the next start with
// --force-new-cluster takes effect again.
raft::Result<void> AllowNextForce(const Flags& flags);

}  // namespace kv

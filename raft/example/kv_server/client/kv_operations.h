// The commands of `kv` that back up and check a cluster (docs/operations.md).
// They print their result, and return the exit code.
#pragma once

#include <string>

#include "raft/example/kv_server/client/kv_client.h"

namespace kv {

// Downloads a backup and verifies it. `path` is replaced only on success.
// `stale`: the backup is one member's state, and needs no quorum.
int BackupCommand(const KvClientOptions& options, const std::string& path,
                  bool stale, bool json);

// Compares the state hashes of all members at one index.
int CheckCommand(const KvClientOptions& options, bool json);

}  // namespace kv

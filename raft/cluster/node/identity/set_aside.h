// The file operations of a repair. Each can be repeated after a crash.
#pragma once

#include <string_view>

#include "raft/cluster/node/identity_record.h"
#include "raft/durable/disk_storage/disk_storage.h"

namespace raft {

// Carries out the repair that `record` begins or has begun, and stores each
// phase in it. `stored` is the identity file from which the caller has decided.
// kBadState if another process has changed that since.
Result<void> FinishRepair(durable::FileSystem& files,
                          const durable::DiskOptions& disk,
                          std::string_view stored, IdentityRecord& record);

}  // namespace raft

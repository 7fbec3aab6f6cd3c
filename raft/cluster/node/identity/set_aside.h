// The file operations of a repair and of a force. Each can be repeated after a
// crash.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/cluster/node/identity_record.h"
#include "raft/durable/disk_storage/disk_storage.h"

namespace raft {

// Carries out the repair that `record` begins or has begun, and stores each
// phase in it. `stored` is the identity file from which the caller has decided.
// kBadState if another process has changed that since.
Result<void> FinishRepair(durable::FileSystem& files,
                          const durable::DiskOptions& disk,
                          std::string_view stored, IdentityRecord& record);

// The log and snapshot directories inside one that holds files set aside.
durable::DiskOptions DirectoriesIn(std::string_view aside);
// The floors of the repairs that have set files aside, the highest first.
Result<std::vector<Term>> SetAsideFloors(durable::FileSystem& files,
                                         const std::string& snapshot_directory);

// Makes the log and the snapshots of `disk` durable in `aside` as well, except
// the snapshot file `spared`. It uses hard links where it can, so one of the
// two places is complete at any time.
Result<void> KeepFilesIn(durable::FileSystem& files,
                         const durable::DiskOptions& disk,
                         const IdentityRecord& record, std::string_view aside,
                         std::string_view spared = "");
// Then replaces those files in `disk` by an empty log, which takes little room.
Result<wal::Log> ReplaceByEmptyLog(durable::FileSystem& files,
                                   const durable::DiskOptions& disk,
                                   std::string_view spared = "");

// Runs `work`. If the disk is full, it removes the reserve of `disk` and runs
// `work` again. The next start fills the reserve.
Result<void> UsingReserve(durable::FileSystem& files,
                          const durable::DiskOptions& disk,
                          const std::function<Result<void>()>& work);

// A directory that does not exist has no names.
Result<std::vector<std::string>> NamesIn(durable::FileSystem& files,
                                         const std::string& directory);

}  // namespace raft

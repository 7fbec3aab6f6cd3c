// StartDisk: the storage that a node starts on.
#pragma once

#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"

namespace raft::durable {

// Opens what is there, or makes a storage that is born with `birth` if there is
// nothing at options.log_directory, or an empty directory. All that it shows is
// durable, and its hard state is one that a node may start from
// (RepairedHardState, raft/driver.h).
// What DiskStorage::Open and Create say.
Result<OpenedDisk> StartDisk(FileSystem& files, const DiskOptions& options,
                             const DiskBirth& birth = {});

// True if StartDisk would create a storage instead of opening one. kIo.
Result<bool> IsNewDisk(FileSystem& files, const DiskOptions& options);

}  // namespace raft::durable

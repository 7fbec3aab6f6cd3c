// StartWithReserve: starts a storage, also on a disk that is full.
#pragma once

#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/reserve/disk_reserve.h"

namespace raft::durable {

// As StartDisk, and tells `reserve` the size of the snapshot and the log. If
// the disk is too full to recover the log, removes unfinished snapshots first.
// As a last resort it cuts off a torn tail without a copy, with a warning.
// `files` is a ReserveFileSystem on `reserve`.
Result<OpenedDisk> StartWithReserve(FileSystem& files, DiskReserve& reserve,
                                    const DiskOptions& options,
                                    const DiskBirth& birth = {});

}  // namespace raft::durable

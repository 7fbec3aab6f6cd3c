// The steps that a restore and a force share. Each can be repeated after a
// crash.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/wal/log.h"

namespace raft {

// Runs `work` while the file `marker` exists durably and is locked. Removing
// the marker commits the work. Another process may finish the same work before
// the lock is taken, so `may_begin` is checked under the lock.
Result<void> Marked(durable::FileSystem& files,
                    const durable::DiskOptions& disk, std::string_view marker,
                    const std::function<Result<void>()>& may_begin,
                    const std::function<Result<void>()>& work);

// kBadState unless `disk` is unused, or has an unfinished restore.
Result<void> CheckHoldsNoData(durable::FileSystem& files,
                              const durable::DiskOptions& disk);

// `origin` is equal on all members of the new cluster, and on no others.
Result<void> SaveNewIdentity(durable::FileSystem& files,
                             const NewCluster& cluster, uint64_t origin,
                             std::optional<RefusedChanges> state_on_disk = {});

// The head of the snapshot that brings the new membership.
Snapshot FirstSnapshot(const NewCluster& cluster, EntryId end);
Result<void> SaveState(durable::FileSystem& files, const NewCluster& cluster,
                       const Snapshot& head, StateMachine& machine);
// Makes the log continue after `head`, whose file is saved, and closes it.
Result<void> RecordAndClose(wal::Log& log, const Snapshot& head);

durable::DiskOptions WithLogNumber(durable::DiskOptions disk, uint64_t random);

// Creates a member in unused directories, from `machine` at `end`.
Result<void> CreateMember(durable::FileSystem& files, const NewCluster& cluster,
                          EntryId end, uint64_t origin, StateMachine& machine);

}  // namespace raft

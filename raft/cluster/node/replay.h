// Loads stored data into a state machine, without running a node.
#pragma once

#include <cstdint>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/types.h"

namespace raft {

// What a state machine was loaded from.
struct LoadedState {
  EntryId last;  // The last entry that the state includes.
  // The entries after this one are not known to be committed.
  Index commit = 0;
  ConfState members;      // At `last`.
  uint32_t checksum = 0;  // Of the snapshot file; 0 if there was none.
};

// Restores the snapshot file at `path` into `machine`, which is new.
Result<LoadedState> LoadSnapshotFile(durable::FileSystem& files,
                                     std::string_view path,
                                     StateMachine& machine);

// Restores the newest snapshot of `storage`, the log of member `id`, into
// `machine`, which is new. Then applies every later entry, committed or not.
Result<LoadedState> ReplayLog(durable::FileSystem& files,
                              const durable::DiskStorage& storage,
                              std::string_view snapshot_directory, NodeId id,
                              StateMachine& machine);

}  // namespace raft

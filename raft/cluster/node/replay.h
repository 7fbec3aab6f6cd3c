// Loads stored data into a state machine, without running a node.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/recoverable.h"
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
  // The rest is set by a force. The directory whose log it has used.
  std::string source = {};
  // A line for each part of the data that it could not use.
  std::vector<std::string> left_out = {};
  std::string set_aside = {};  // Where the old files are. Empty: in place.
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

// The same for what FindRecoverable has found. Unless the log `is_intact`, a
// state on disk that is beyond found.commit gets no entries, because they may
// be an overwritten suffix. It may then be beyond the log's end, too.
Result<LoadedState> ReplayRecoverable(durable::FileSystem& files,
                                      const Recoverable& found, bool is_intact,
                                      NodeId id, StateMachine& machine);

}  // namespace raft

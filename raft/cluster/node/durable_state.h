// What a node stores and checks for a state machine on disk.
//
// Such a node compacts its log with a checkpoint: a snapshot whose data is only
// a marker. A checkpoint ends before the state's durable index, never at it, so
// a full snapshot for a peer is always newer and needs no further commit.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/storage/storage.h"
#include "raft/types.h"

namespace raft {

inline constexpr std::string_view kCheckpointData =
    "\xff\xfe raftproof checkpoint 1\n";

// Where a state machine stands when its node starts.
struct DurableStart {
  std::optional<Index> index = std::nullopt;  // None: the state is in memory.
  bool from_checkpoint = false;               // The newest snapshot is one.
  // The log with `index` as its commit index, if it has stored a lower one.
  std::shared_ptr<const Storage> view = nullptr;
};

// True if the snapshot file at `path` is a checkpoint.
Result<bool> IsCheckpointFile(durable::FileSystem& files,
                              std::string_view path);

// True if Apply or Changed gets `entry`.
bool ReachesStateMachine(const Entry& entry);

// Shows `log`, which outlives the result, with at least this commit index.
std::unique_ptr<Storage> WithCommit(const Storage& log, Index commit);

// kBadState unless the state can continue from a log with `record` that has the
// entries (`snapshot`, `last`].
Result<void> CheckDurableStart(const DurableStart& start,
                               const IdentityRecord& record, Index snapshot,
                               Index last);

// Queries `machine` and checks it against `log`, which outlives the result.
// Marks `record` at the first start with a state on disk.
Result<DurableStart> LoadDurableStart(StateMachine& machine, LogStore& log,
                                      IdentityRecord& record);

}  // namespace raft

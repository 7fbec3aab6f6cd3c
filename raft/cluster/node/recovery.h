// Creates a new cluster from a backup or from one surviving member
// (docs/recovery.md).
//
// These functions prepare a member's directories while no node runs on them.
// DiskLog::Open and Node::Start then start the member as usual. After a crash,
// the directories are unchanged, or finished, or marked: DiskLog refuses a
// marked directory, and the same call finishes the work.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/replay.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/raw_node.h"

namespace raft {

// Hands `put` a backup of `state`, which Node::Capture has returned. A backup
// is a snapshot file. The state is read once for its checksum before the first
// call, so this takes long: do not call it in the node's loop.
Result<void> WriteBackup(const PictureAt& state, const StateMachine::Put& put);
// The same, and sets `bytes` to the backup's size before the first call.
Result<void> WriteBackup(const PictureAt& state, const StateMachine::Put& put,
                         uint64_t& bytes);

// One member of the new cluster. The cluster has new ids, so its members and
// those of the old cluster refuse each other.
struct NewCluster {
  durable::DiskOptions disk;
  // The voters, as in NodeOptions::founders. At least one.
  std::vector<Peer> members;
  IdentityMode identity = IdentityMode::kChecked;  // As in NodeOptions.
  // A fresh random number, from which the member's ids are derived.
  uint64_t random = ThreadExecutor().Random();
  // Called after the state machine was loaded and before it is saved. A state
  // machine that stores its members replaces them here.
  std::function<void()> reset_members = [] {};
};

// Creates a member from the snapshot file `backup`, by way of `machine`, which
// is new. Every member needs the same backup and `members`; others are refused
// as peers. kBadState if the directories hold data, and kBadBytes if the backup
// is damaged. Nothing is changed in either case.
Result<LoadedState> RestoreBackup(durable::FileSystem& files,
                                  std::string_view backup,
                                  const NewCluster& cluster,
                                  StateMachine& machine);

// Makes the member in `cluster.disk` the only member of a new cluster. It keeps
// all that FindRecoverable finds, committed or not. Entries that only other
// members have are lost. If anything is damaged or left out, the old files are
// set aside. kBadState if there is no log, or nothing to recover. On a full
// disk it gives up the member's reserve, which the next start fills again.
// REQUIRES: one member.
// A state machine on disk gets the uncommitted entries too, even if the call
// fails, so open it on a copy of the member's state and keep that on success.
Result<LoadedState> ForceNewCluster(durable::FileSystem& files,
                                    const NewCluster& cluster,
                                    StateMachine& machine);
// The same for the log in `source`, which stays usable. The new member is
// created in `cluster.disk`, as by RestoreBackup.
Result<LoadedState> ForceNewClusterFrom(durable::FileSystem& files,
                                        const durable::DiskOptions& source,
                                        const NewCluster& cluster,
                                        StateMachine& machine);

struct Repair {
  std::string damage = {};  // Why the member could not start.
  std::string set_aside =
      {};  // The directory with its old files. Empty: no damage.
};

// Moves the log and the snapshots of a damaged member aside, and gives it an
// empty log. The member then starts under its `id`, and a leader refills it.
// Until then it helps to elect only a member that has an entry from after the
// repair. A state on disk must be set aside too, or Node::Start refuses it.
// A repeated call returns `set_aside` again while the new log is empty. On a
// full disk it gives up the member's reserve.
//
// Call it on an operator's decision, not at every start: damage on all members
// would empty them all. `random` is a fresh random number. kBadState, without a
// change, if a repair would be unsafe or could not finish (docs/recovery.md).
// After a crash, DiskLog::Open finishes the repair.
Result<Repair> RepairMember(durable::FileSystem& files,
                            const durable::DiskOptions& disk, NodeId id,
                            uint64_t random);
// A dry run of RepairMember, which changes nothing. Returns whether it would
// set files aside, or the error with which it would refuse.
Result<bool> WouldRepairMember(durable::FileSystem& files,
                               const durable::DiskOptions& disk, NodeId id);

// True if `disk` has a log that is not part of an unfinished restore.
Result<bool> HasMemberLog(durable::FileSystem& files,
                          const durable::DiskOptions& disk);

}  // namespace raft

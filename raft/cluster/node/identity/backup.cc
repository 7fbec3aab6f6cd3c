// WriteBackup and RestoreBackup (recovery.h).
#include <fmt/format.h>

#include "raft/base/check.h"
#include "raft/cluster/node/identity/new_member.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/recovery.h"
#include "raft/cluster/node/save_picture.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace raft {

Result<void> WriteBackup(const PictureAt& state, const StateMachine::Put& put) {
  uint64_t bytes = 0;
  return WriteBackup(state, put, bytes);
}

Result<void> WriteBackup(const PictureAt& state, const StateMachine::Put& put,
                         uint64_t& bytes) {
  const durable::Pieces data = PiecesOf(state.picture);
  const Result<durable::Pieces> file =
      durable::SnapshotFileOf(HeadOf(state), data, bytes);
  if (!file) return std::unexpected(file.error());
  return (*file)(put);
}

Result<LoadedState> RestoreBackup(durable::FileSystem& files,
                                  std::string_view backup,
                                  const NewCluster& cluster,
                                  StateMachine& machine) {
  RAFT_CHECK(!cluster.members.empty(), "cannot restore {} without members",
             backup);
  Result<void> done = CheckHoldsNoData(files, cluster.disk);
  if (!done) return std::unexpected(done.error());
  Result<LoadedState> state = LoadSnapshotFile(files, backup, machine);
  if (!state) return state;
  const uint64_t origin = DerivedId(
      fmt::format("backup {:x} {:x}", state->last.term, state->last.index),
      state->checksum);
  done = CreateMember(files, cluster, state->last, origin, machine);
  if (!done) return std::unexpected(done.error());
  return state;
}

}  // namespace raft

#include "raft/example/kv_server/server/new_cluster.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <string_view>

#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/kv_server/server/disk.h"
#include "raft/example/kv_server/store/entity_tag.h"
#include "raft/example/kv_server/store/machine.h"
#include "raft/types.h"

namespace kv {
namespace {

using raft::LogLevel;
using raft::durable::FileSystem;
using raft::durable::PathKind;

class NoRoster : public Roster {
 public:
  void Joined(raft::NodeId /*id*/, const std::string& /*address*/) override {}
  void Left(raft::NodeId /*id*/) override {}
};

std::string MemberDirectory(const Flags& flags) {
  return raft::durable::ParentOf(LogDirectory(flags, /*compatible=*/false));
}

std::unexpected<raft::Error> FlagError(std::string_view flag,
                                       const raft::Error& error,
                                       std::string_view advice = "") {
  return raft::Fail(error.code,
                    fmt::format("{}: {}{}", flag, error.Text(), advice),
                    error.cause);
}

raft::Result<void> RestoreMember(FileSystem& files, const Flags& flags,
                                 const raft::NewCluster& cluster,
                                 Machine& machine, raft::Logger& logger) {
  if (auto made = MakeDirectories(MemberDirectory(flags)); !made) return made;
  Log(&logger, LogLevel::kInfo, "restoring {}", flags.restore);
  const auto state = RestoreBackup(files, flags.restore, cluster, machine);
  if (!state) {
    const bool has_data = state.error().code == raft::ErrorCode::kBadState;
    return FlagError("--restore", state.error(),
                     has_data ? "; start without --restore to use that data, "
                                "or choose another --data"
                              : "");
  }
  Log(&logger, LogLevel::kInfo,
      "created a new cluster from {}, with {} keys as of entry {}; start this "
      "member without --restore from now on",
      flags.restore, machine.summary().Newest().keys, state->last.index);
  return {};
}

void ReportLosses(const Flags& flags, const raft::LoadedState& state,
                  raft::Logger& logger) {
  Log(&logger, LogLevel::kWarn,
      "member {} is the only member of a new cluster, in place of the voters "
      "{}. It has the log up to entry {} of term {}: any write that other "
      "members acknowledged after that entry is lost",
      flags.id, fmt::format("{}", fmt::join(state.members.voters, ", ")),
      state.last.index, state.last.term);
  for (const std::string& part : state.left_out) {
    Log(&logger, LogLevel::kWarn, "left out: {}", part);
  }
  if (state.source != LogDirectory(flags, /*compatible=*/false)) {
    Log(&logger, LogLevel::kWarn, "the entries come from {}; keep it",
        state.source);
  }
  if (!state.set_aside.empty()) {
    Log(&logger, LogLevel::kWarn,
        "{}. Keep them, because they may have the only copy of some writes. "
        "Move them to another volume if this one needs the room",
        SetAsideText(state.set_aside));
  }
  if (state.commit == state.last.index) return;
  Log(&logger, LogLevel::kWarn,
      "entries {} to {} were applied but not known to be committed: they may "
      "include writes that were never acknowledged, and replace some that were",
      state.commit + 1, state.last.index);
}

raft::Result<void> ForceMember(FileSystem& files, const Flags& flags,
                               const raft::NewCluster& cluster,
                               Machine& machine, raft::Logger& logger) {
  const auto raftexample = DiskOptionsOf(flags, /*compatible=*/true);
  const bool converts = raft::HasMemberLog(files, cluster.disk) == false &&
                        raft::HasMemberLog(files, raftexample) == true;
  if (converts) {
    if (auto made = MakeDirectories(MemberDirectory(flags)); !made) return made;
  }
  const auto state =
      converts ? ForceNewClusterFrom(files, raftexample, cluster, machine)
               : ForceNewCluster(files, cluster, machine);
  if (!state) {
    const bool is_unusable =
        state.error().code == raft::ErrorCode::kBadBytes &&
        state.error().cause != raft::ErrorCause::kForeignLog;
    return FlagError(
        "--force-new-cluster", state.error(),
        is_unusable ? ". Force another member, or restore a backup" : "");
  }
  ReportLosses(flags, *state, logger);
  return raft::durable::ReplaceFile(files, ForcedPath(flags), "");
}

}  // namespace

std::string ForcedPath(const Flags& flags) {
  return raft::durable::Join(MemberDirectory(flags), "forced");
}

bool IgnoresForce(const Flags& flags) {
  raft::durable::PosixFileSystem files;
  return files.Kind(ForcedPath(flags)) == PathKind::kFile &&
         raft::HasMemberLog(files, DiskOptionsOf(flags, false)) == true;
}

raft::Result<void> PrepareNewCluster(const Flags& flags,
                                     const raft::NodeOptions& node,
                                     raft::Logger& logger) {
  raft::durable::PosixFileSystem files;
  if (flags.force_new_cluster && IgnoresForce(flags)) {
    Log(&logger, LogLevel::kWarn,
        "--force-new-cluster is ignored, because the previous start had it "
        "too; to force another cluster, delete {}",
        ForcedPath(flags));
    return {};
  }
  if (!flags.force_new_cluster && flags.restore.empty()) return {};
  NoRoster roster;
  Machine machine({.addresses = flags.cluster, .digest = Sha256Of}, roster);
  const raft::NewCluster cluster = {
      .disk = DiskOptionsOf(flags, /*compatible=*/false),
      .members = node.founders,
      .identity = node.identity,
      .random = node.executor->Random(),
      .reset_members = [&machine] { machine.ResetMembers(); }};
  return flags.force_new_cluster
             ? ForceMember(files, flags, cluster, machine, logger)
             : RestoreMember(files, flags, cluster, machine, logger);
}

raft::Result<void> AllowNextForce(const Flags& flags) {
  raft::durable::PosixFileSystem files;
  if (flags.force_new_cluster ||
      files.Kind(ForcedPath(flags)) != PathKind::kFile) {
    return {};
  }
  return files.Remove(ForcedPath(flags));
}

}  // namespace kv

#include "harness/wal/member/harm.h"

#include <algorithm>
#include <optional>

#include "harness/wal/damaged_member.h"
#include "harness/wal/test_member.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/paths.h"

namespace harness::member {
namespace {

// The files that a start reads, with the newest snapshot last.
std::vector<std::string> PathsOf(const MemberHost& host,
                                 const raft::durable::DiskOptions& disk) {
  std::vector<std::string> paths = {
      raft::IdentityPath(disk.snapshot_directory)};
  for (const auto& [path, bytes] : host.List(disk.log_directory))
    paths.push_back(path);
  for (const auto& [path, bytes] : host.List(disk.snapshot_directory)) {
    if (path.ends_with(".snap") &&
        raft::durable::ParentOf(path) == disk.snapshot_directory)
      paths.push_back(path);
  }
  return paths;
}

// Leaves `harm.states` empty if the model does not know one of them.
void AddRecoverable(const std::set<Terms>& logs, const WriteModel& model,
                    Harm& harm) {
  harm.may_refuse_force = logs.contains({});
  for (const Terms& log : logs) {
    const std::optional<std::string> state = model.StateAt(log.size());
    if (!state) return harm.states.clear();
    harm.states.insert(*state);
  }
}

}  // namespace

Harm DamageOneFile(MemberHost& host, const MemberSetup& setup,
                   const WriteModel& model, bool is_linear) {
  const std::vector<std::string> paths = PathsOf(host, setup.disk);
  const std::string& path = paths[host.random().Below(paths.size())];
  const bool is_snapshot = path.ends_with(".snap");
  const auto snapshots = std::ranges::count_if(
      paths, [](const std::string& one) { return one.ends_with(".snap"); });
  // Either another snapshot serves, or this one is not needed.
  Harm harm = {.may_refuse_start =
                   !is_snapshot ||
                   (path == paths.back() && (snapshots < 2 || !is_linear)),
               .may_refuse_force = true,
               .hits_identity = path == paths.front()};
  host.EditFiles([&](SimFileSystem& files) {
    const WrittenLog written(files, setup.disk);
    const size_t size = files.Bytes(path).size();
    DamageFile(files, path, host.random());
    host.Note("{} of {} bytes is damaged", path, size);
    if (!is_snapshot && !path.ends_with(".wal")) {
      harm.states = {model.confirmed()};
      harm.may_refuse_force = harm.hits_identity && setup.form.on_disk;
    } else if (is_linear && !setup.form.on_disk) {
      AddRecoverable(written.Recoverable(files), model, harm);
    }
  });
  return harm;
}

Harm TakeDiskOfDamagedVoter(MemberHost& host, MemberSetup& setup) {
  Random& random = host.random();
  DamagedMember voter(kId, DrawCommittedTerms(random), random);
  for (uint64_t files = random.Below(4); files > 0; --files) {
    voter.Damage();
    if (random.Below(2) == 0) voter.RepairIfPossible();
  }
  const raft::durable::DiskOptions disk = DiskIn("member");
  setup.disk.log_directory = disk.log_directory;
  setup.disk.snapshot_directory = disk.snapshot_directory;
  const std::set<Terms> logs = voter.Recoverable();
  Harm harm = {
      .may_refuse_force =
          logs.contains({}) || !raft::HasMemberLog(voter.files(), disk).value(),
      .has_peers = true};
  raft::Index last = 0;
  for (const Terms& log : logs) {
    harm.states.insert(StateAfter(log));
    last = std::max<raft::Index>(last, log.size());
  }
  harm.unused = voter.FilesAbove(last + 1);
  host.EditFiles([&](SimFileSystem& files) { files = voter.files(); });
  host.Note("the disk is that of a voter with up to {} recoverable entries",
            last);
  return harm;
}

}  // namespace harness::member

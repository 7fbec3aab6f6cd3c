// RepairMember: decides whether a member may be repaired. set_aside.cc moves
// the files.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "raft/cluster/node/identity/set_aside.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/tail_file.h"
#include "raft/wire/conf_change_codec.h"

namespace raft {
namespace {

std::unexpected<Error> NoRepair(std::string why) {
  return Fail(ErrorCode::kBadState, std::move(why));
}

void ChangeVoters(const ConfChangeV2& change, ConfState& members) {
  members.voters_outgoing = change.EntersJoint() ? members.voters : IdList();
  std::set<NodeId> voters(members.voters.begin(), members.voters.end());
  for (const auto& [type, id] : change.changes) {
    if (type == ConfChangeType::kAddNode && id != kNone) voters.insert(id);
    if (type == ConfChangeType::kRemoveNode ||
        type == ConfChangeType::kAddLearnerNode)
      voters.erase(id);
  }
  members.voters.clear();
  for (const NodeId id : voters) members.voters.push_back(id);
}

// The voters after the last readable committed entry. If ids were published
// later, the members that these voters lack count as voters too.
ConfState ReadableVoters(const wal::Contents& log, const IdRegistry& registry) {
  ConfState members;
  Index known = 0;
  for (const wal::SnapshotRecord& snapshot : log.snapshots()) {
    if (snapshot.index < known || !snapshot.conf_state) continue;
    members = *snapshot.conf_state;
    known = snapshot.index;
  }
  for (const Entry& entry : log.entries()) {
    if (entry.index != known + 1 || entry.index > log.state().commit) continue;
    ++known;
    if (entry.type == EntryType::kNormal) continue;
    if (const auto change = wire::DecodeConfChangeEntry(entry))
      ChangeVoters(*change, members);
  }
  for (const auto& [id, directory] : registry.directories) {
    if (directory.index > known && std::ranges::count(members.voters, id) == 0)
      members.voters.push_back(id);
  }
  return members;
}

// Returns the records before the damage.
Result<wal::Contents> ReadablePrefix(durable::FileSystem& files,
                                     const std::string& path) {
  const Result<wal::Directory> directory = wal::ReadDirectory(files, path);
  if (!directory && directory.error().code == ErrorCode::kBadBytes)
    return wal::Contents(1);
  if (!directory) return std::unexpected(directory.error());
  Result<wal::LogReading> reading =
      wal::InspectLog(files, path, directory->segments.front().index);
  if (!reading) return std::unexpected(reading.error());
  const auto& damage = reading->damage;
  if (damage && damage->why.contains("another log"))
    return NoRepair("a segment belongs to another log");
  return std::move(reading->contents);
}

// The file `tail` shows that this is the log's volume, even without a segment.
Result<void> CheckLogDirectory(durable::FileSystem& files,
                               const std::string& path) {
  const auto names = files.List(path);
  if (!names) return std::unexpected(names.error());
  bool had_log = false;
  for (const std::string& name : *names) {
    if (name == durable::kLostAndFound) continue;
    had_log |= name == wal::kTailFile || wal::ParseSegmentName(name);
    const auto file =
        files.Open(durable::Join(path, name), durable::OpenMode::kWrite);
    if (!file) return std::unexpected(file.error());
    Result<void> unused = files.Lock(*file);
    files.Close(*file);
    if (!unused) return unused;
  }
  if (!had_log) return NoRepair("the log's volume may not be mounted");
  return {};
}

Result<void> CheckRepairable(durable::FileSystem& files,
                             const durable::DiskOptions& disk, NodeId id,
                             const IdentityRecord& record) {
  if (!record.stop_reason.empty()) return NoRepair(record.stop_reason);
  const auto own = record.registry.directories.find(id);
  if (record.term_bound == 0 || own == record.registry.directories.end() ||
      own->second.id != record.directory) {
    return NoRepair(
        "its identity file has no term bound or no published id of this "
        "member, so replace the member");
  }
  if (record.term_bound == kUnlimited)
    return NoRepair(
        "its term bound leaves no later term, so replace the member");
  if (auto usable = CheckLogDirectory(files, disk.log_directory); !usable)
    return usable;
  const Result<wal::Contents> log = ReadablePrefix(files, disk.log_directory);
  if (!log) return std::unexpected(log.error());
  const std::string owner = log->metadata().value_or("");
  if (!owner.empty() && owner != disk.metadata.value_or(owner))
    return NoRepair("the log is that of another member");
  if (std::max(log->state().term, log->terms().At(log->last_index())) >
      record.term_bound) {
    return NoRepair(
        "its identity file is older than its log, so replace the member");
  }
  const ConfState members = ReadableVoters(*log, record.registry);
  for (const IdList* voters : {&members.voters, &members.voters_outgoing}) {
    if (voters->size() < 3 && std::ranges::count(*voters, id) > 0) {
      return NoRepair(
          "the other voters are no quorum, so no leader could refill it");
    }
  }
  return {};
}

}  // namespace

Result<Repair> RepairMember(durable::FileSystem& files,
                            const durable::DiskOptions& disk, NodeId id,
                            uint64_t random) {
  Result<IdentityRecord> record =
      ReadIdentityRecord(files, disk.snapshot_directory);
  if (!record) return std::unexpected(record.error());
  const std::string stored = EncodeIdentityRecord(*record);
  durable::DiskOptions options = disk;
  if (options.log.number == 0) options.log.number = DerivedId("log", random);
  options.snapshot_chunk_bytes =
      disk.snapshot_chunk_bytes.value_or(durable::kUsualWriteBytes);
  Repair repair = {.damage = "a repair was interrupted"};
  if (record->repair == RepairPhase::kNone) {
    const Result<void> sound = durable::DiskStorage::Verify(files, options);
    if (sound) return Repair();
    if (sound.error().code != ErrorCode::kBadBytes)
      return std::unexpected(sound.error());
    repair.damage = sound.error().Text();
    if (auto allowed = CheckRepairable(files, options, id, *record); !allowed) {
      return Fail(
          allowed.error().code,
          fmt::format("{}. Member {} cannot be repaired: {}. Keep its files",
                      repair.damage, id, allowed.error().Text()));
    }
    record->term_floor = record->term_bound;
    record->term_bound = record->term_floor + 1;
    record->repair = RepairPhase::kMovingFiles;
  }
  if (auto done = FinishRepair(files, options, stored, *record); !done)
    return std::unexpected(done.error());
  repair.set_aside =
      durable::Join(disk.snapshot_directory, SetAsideName(record->term_floor));
  return repair;
}

}  // namespace raft

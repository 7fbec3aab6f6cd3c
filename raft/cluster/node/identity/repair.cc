// RepairMember: decides whether a member may be repaired. set_aside.cc moves
// the files.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/cluster/node/identity/set_aside.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/synced_file.h"
#include "raft/durable/wal/tail_file.h"

namespace raft {
namespace {

std::unexpected<Error> NoRepair(std::string why) {
  return Fail(ErrorCode::kBadState, std::move(why));
}

std::unexpected<Error> ReplaceOrForce(std::string_view why) {
  return Fail(ErrorCode::kBadState,
              fmt::format("{}. If the other members have a leader, replace the "
                          "member; otherwise force a new cluster",
                          why),
              ErrorCause::kBeyondRepair);
}

// A directory of release 0.6.0 stores no voters, so the published members stand
// in. One that was published after the others has usually joined as a learner.
bool OthersAreQuorum(const IdentityRecord& record, NodeId id) {
  constexpr size_t kVotersMin = 3;
  const StoredVoters& voters = record.voters;
  if (voters.index == 0) {
    const auto& published = record.registry.directories;
    return published.size() >= kVotersMin ||
           std::ranges::any_of(published, [&](const auto& other) {
             return other.second.index < published.at(id).index;
           });
  }
  const auto has_quorum = [id](const IdList& ids) {
    return ids.size() >= kVotersMin || std::ranges::count(ids, id) == 0;
  };
  return has_quorum(voters.incoming) && has_quorum(voters.outgoing);
}

// `tail` and `synced` show that this is the log's volume, even without a
// segment.
Result<void> CheckLogDirectory(durable::FileSystem& files,
                               const std::string& path) {
  const auto names = files.List(path);
  if (!names) return std::unexpected(names.error());
  bool had_log = false;
  for (const std::string& name : *names) {
    if (name == durable::kLostAndFound) continue;
    had_log |= name == wal::kTailFile || name == wal::kSyncedFile ||
               wal::ParseSegmentName(name);
    const auto file =
        files.Open(durable::Join(path, name), durable::OpenMode::kWrite);
    if (!file) return std::unexpected(file.error());
    Result<void> unused = files.Lock(*file);
    files.Close(*file);
    if (!unused) return unused;
  }
  if (!had_log) {
    return NoRepair(
        "the log's volume may not be mounted. Mount it, or replace the member. "
        "If no quorum remains, force another member, or a copy from 'raftproof "
        "wal cut', or restore a backup");
  }
  return {};
}

Result<void> CheckRepairable(durable::FileSystem& files,
                             const durable::DiskOptions& disk, NodeId id,
                             const IdentityRecord& record) {
  if (!record.stop_reason.empty()) return NoRepair(record.stop_reason);
  const auto own = record.registry.directories.find(id);
  if (record.term_bound == 0 || own == record.registry.directories.end() ||
      own->second.id != record.directory) {
    return ReplaceOrForce(
        "its identity file has no term bound or no published id of this "
        "member");
  }
  if (record.term_bound == kUnlimited)
    return ReplaceOrForce("its term bound leaves no later term");
  if (auto usable = CheckLogDirectory(files, disk.log_directory); !usable)
    return usable;
  const Result<wal::LogRuns> log = wal::ForEachRun(
      files, disk.log_directory, {.entry_bytes = 0}, [](const wal::LogRun&) {});
  if (!log) return std::unexpected(log.error());
  if (log->has_foreign_segment)
    return ReplaceOrForce("a segment belongs to another log");
  const std::string owner = log->metadata.value_or("");
  if (!owner.empty() && owner != disk.metadata.value_or(owner)) {
    return NoRepair(
        "the log is that of another member, so check the ids and the "
        "directories");
  }
  if (log->term > record.term_bound)
    return ReplaceOrForce("its identity file is older than its log");
  if (OthersAreQuorum(record, id)) return {};
  return ReplaceOrForce(
      "the other voters that it knows of are no quorum, so no leader could "
      "refill it");
}

// Directories from before a refill or a force stay, and the new one gets a
// higher number.
Result<void> BeginRepair(durable::FileSystem& files,
                         const durable::DiskOptions& disk,
                         IdentityRecord& record) {
  const auto floors = SetAsideFloors(files, disk.snapshot_directory);
  if (!floors) return std::unexpected(floors.error());
  const Term highest = floors->empty() ? 0 : floors->front();
  if (highest >= kUnlimited - 1)
    return ReplaceOrForce(SetAsideName(highest) + " leaves no later term");
  if (record.term_floor <= record.refilled)
    record.refilled = std::max(record.refilled, highest);
  record.term_floor = std::max(record.term_bound, highest + 1);
  record.term_bound = record.term_floor + 1;
  record.repair = RepairPhase::kMovingFiles;
  return {};
}

// True if the member is repaired, and has received nothing since.
Result<bool> AwaitsFirstEntry(durable::FileSystem& files,
                              const durable::DiskOptions& disk,
                              const IdentityRecord& record) {
  if (record.term_floor <= record.refilled) return false;
  bool is_empty = true;
  const Result<wal::LogRuns> log =
      wal::ForEachRun(files, disk.log_directory, {.entry_bytes = 0},
                      [&](const wal::LogRun& run) {
                        is_empty &= run.contents.last_index() == 0;
                      });
  if (!log) return std::unexpected(log.error());
  return is_empty;
}

// Returns why the member needs a repair, and begins it in `record`. Returns an
// empty string if it needs none.
Result<std::string> Diagnose(durable::FileSystem& files,
                             const durable::DiskOptions& disk, NodeId id,
                             IdentityRecord& record) {
  if (record.repair != RepairPhase::kNone) return "a repair was interrupted";
  if (record == IdentityRecord()) {
    const Result<bool> has_log = HasMemberLog(files, disk);
    if (!has_log) return std::unexpected(has_log.error());
    if (!*has_log) return "";
  }
  const Result<void> sound = durable::DiskStorage::Verify(files, disk);
  if (sound) {
    const Result<bool> waits = AwaitsFirstEntry(files, disk, record);
    if (!waits) return std::unexpected(waits.error());
    return *waits ? "the member is repaired already" : "";
  }
  if (sound.error().code != ErrorCode::kBadBytes)
    return std::unexpected(sound.error());
  if (sound.error().cause == ErrorCause::kForeignLog) {
    return Fail(ErrorCode::kBadState, sound.error().detail,
                ErrorCause::kForeignLog);
  }
  Result<void> begun = CheckRepairable(files, disk, id, record);
  if (begun) begun = BeginRepair(files, disk, record);
  if (begun) return std::string(sound.error().Text());
  return Fail(
      begun.error().code,
      fmt::format("{}. Member {} cannot be repaired: {}. Keep its files",
                  sound.error().Text(), id, begun.error().Text()),
      begun.error().cause);
}

// A large snapshot is verified in pieces, and is not loaded.
durable::DiskOptions WithChunks(durable::DiskOptions disk) {
  disk.snapshot_chunk_bytes =
      disk.snapshot_chunk_bytes.value_or(durable::kUsualWriteBytes);
  return disk;
}

}  // namespace

Result<bool> WouldRepairMember(durable::FileSystem& files,
                               const durable::DiskOptions& disk, NodeId id) {
  Result<IdentityRecord> record =
      ReadIdentityRecord(files, disk.snapshot_directory);
  if (!record) return std::unexpected(record.error());
  const Result<std::string> damage =
      Diagnose(files, WithChunks(disk), id, *record);
  if (!damage) return std::unexpected(damage.error());
  return record->repair != RepairPhase::kNone;
}

Result<Repair> RepairMember(durable::FileSystem& files,
                            const durable::DiskOptions& disk, NodeId id,
                            uint64_t random) {
  Result<IdentityRecord> record =
      ReadIdentityRecord(files, disk.snapshot_directory);
  if (!record) return std::unexpected(record.error());
  const std::string stored = EncodeIdentityRecord(*record);
  durable::DiskOptions options = WithChunks(disk);
  if (options.log.number == 0) options.log.number = DerivedId("log", random);
  const Result<std::string> damage = Diagnose(files, options, id, *record);
  if (!damage) return std::unexpected(damage.error());
  if (damage->empty()) return Repair();
  if (record->repair != RepairPhase::kNone) {
    if (auto done = FinishRepair(files, options, stored, *record); !done)
      return std::unexpected(done.error());
  }
  return Repair{*damage, durable::Join(disk.snapshot_directory,
                                       SetAsideName(record->term_floor))};
}

}  // namespace raft

#include "harness/wal/log_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "harness/wal/find_log.h"
#include "harness/wal/record_text.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/snapshots/snapshot_reader.h"
#include "raft/durable/wal/contents.h"
#include "raft/durable/wal/directory.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/tail_file.h"

namespace harness {
namespace {

using raft::durable::FileSystem;
using raft::durable::Join;
using raft::wal::LogReading;

// So many bytes of entries are in memory: enough to compare those that replace
// others.
constexpr uint64_t kEntryBytes = 16 << 20;

bool LeadsOnFrom(const raft::wal::Contents& contents, raft::Index end) {
  return end >= contents.base().index && end <= contents.last_index();
}

// True if a node can begin with the log: at its first entry, or at a snapshot
// that it records and leads on from. `known`: there are no others than those of
// the report.
bool HasBeginning(const raft::wal::Contents& contents, bool known,
                  const LogReport& report) {
  if (contents.base().index == 0) return true;
  if (known) {
    return std::ranges::any_of(report.snapshots, [](const auto& snapshot) {
      return snapshot.why.empty();
    });
  }
  return std::ranges::any_of(contents.snapshots(), [&](const auto& snapshot) {
    return LeadsOnFrom(contents, snapshot.index);
  });
}

raft::Result<std::vector<SnapshotFile>> ReadSnapshots(
    FileSystem& files, std::string_view directory,
    const raft::wal::Contents& contents) {
  const auto names = raft::durable::ListSnapshots(files, directory);
  if (!names) return std::unexpected(names.error());
  std::vector<SnapshotFile> found;
  for (const raft::EntryId& end : names->snapshots) {
    SnapshotFile snapshot = {raft::durable::SnapshotFileName(end), end, ""};
    const auto loaded =
        raft::durable::OpenVerifiedSnapshot(files, directory, end);
    if (!loaded && loaded.error().code != raft::ErrorCode::kBadBytes) {
      return std::unexpected(loaded.error());
    }
    if (!loaded) {
      snapshot.why = loaded.error().detail;
      snapshot.is_damaged = true;
    } else if (!contents.Recorded(end)) {
      snapshot.why = "the log has no record of this snapshot";
    } else if (!LeadsOnFrom(contents, end.index)) {
      snapshot.why = "the snapshot's index is outside the log's range";
    }
    found.push_back(std::move(snapshot));
  }
  return found;
}

void Conclude(const LogReading& reading, bool snapshots_known,
              LogReport& report) {
  const raft::wal::Contents& contents = reading.contents;
  report.first = contents.base().index + 1;
  report.last = contents.last_index();
  report.last_term = contents.terms().At(report.last);
  report.state = contents.state();
  if (reading.damage) {
    report.verdict = LogVerdict::kDamaged;
    report.file = reading.damage->file;
    report.offset = reading.damage->offset;
    report.why = reading.damage->why;
    report.below_commit = reading.damage->commit > report.last;
  } else if (!HasBeginning(contents, snapshots_known, report)) {
    report.verdict = LogVerdict::kDamaged;
    report.file =
        FileName(reading.directory.segments[reading.range.begin]);
    report.why = fmt::format(
        "the log starts after entry {}, and {}", contents.base().index,
        snapshots_known
            ? "no readable, recorded snapshot covers the earlier entries"
            : "records no snapshot that covers the earlier entries: segments "
              "are missing");
  } else if (reading.torn && reading.torn->bytes != 0) {
    report.verdict = LogVerdict::kTorn;
    report.file = FileName(reading.directory.segments.back());
    report.offset = reading.end;
    report.why = reading.torn->why;
  }
}

// Adds what decides a member's start, besides its log.
raft::Result<void> JudgeAsMember(FileSystem& files,
                                 const std::string& snapshots,
                                 LogReport& report) {
  const std::string path = raft::IdentityPath(snapshots);
  const raft::Result<std::string> bytes =
      files.Kind(path) == raft::durable::PathKind::kNothing
          ? ""
          : raft::durable::ReadFile(files, path);
  if (!bytes) return std::unexpected(bytes.error());
  const raft::Result<raft::IdentityRecord> identity =
      bytes->empty() ? raft::IdentityRecord()
                     : raft::DecodeIdentityRecord(*bytes);
  if (report.verdict == LogVerdict::kDamaged) {
    report.obsolete =
        identity &&
        raft::durable::DiskStorage::Verify(
            files, {.log_directory = report.directory,
                    .snapshot_directory = snapshots,
                    .cache_bytes = kEntryBytes,
                    .snapshot_chunk_bytes = raft::durable::kUsualWriteBytes});
  } else if (!identity) {
    report.verdict = LogVerdict::kDamaged;
    report.file = raft::durable::kIdentityFile;
    report.offset = 0;
    report.why = identity.error().Text();
  }
  return {};
}

raft::Result<std::array<uint64_t, 4>> ClusterIdsOf(
    FileSystem& files, const std::string& snapshots,
    const raft::Recoverable& kept) {
  const auto record = raft::ReadIdentityRecord(files, snapshots);
  if (!record) return std::unexpected(record.error());
  const auto etcd = DecodeEtcdMetadata(kept.log.metadata.value_or(""));
  return std::array<uint64_t, 4>{record->cluster.value_or(0), record->founders,
                                 record->registry.history,
                                 etcd ? etcd->cluster : 0};
}

// The segment that `tail` names, if none at all is left.
std::optional<raft::wal::SegmentName> LostWithAll(FileSystem& files,
                                                  const std::string& log) {
  const auto directory = raft::wal::ReadDirectory(files, log);
  if (directory || directory.error().code != raft::ErrorCode::kBadBytes) {
    return std::nullopt;
  }
  const auto tail = raft::wal::ReadTail(files, log);
  return tail ? std::optional(*tail) : std::nullopt;
}

}  // namespace

raft::Result<LogReport> ReportOn(FileSystem& files, std::string_view directory,
                                 std::string_view snapshots) {
  LogReport report;
  const auto places = FindLog(files, directory, snapshots);
  if (!places) return std::unexpected(places.error());
  const std::string& log = places->log;
  report.directory = log;
  if (!places->snapshots.empty()) {
    auto kept = raft::FindRecoverable(
        files, {.log_directory = log, .snapshot_directory = places->snapshots});
    if (!kept) return std::unexpected(kept.error());
    const auto ids = ClusterIdsOf(files, places->snapshots, *kept);
    if (!ids) return std::unexpected(ids.error());
    report.cluster_ids = *ids;
    report.recoverable = *std::move(kept);
  }
  const auto oldest = OldestSnapshot(files, log, places->snapshots);
  if (!oldest) {
    const auto lost = LostWithAll(files, log);
    const bool has_no_log = oldest.error().code == raft::ErrorCode::kBadBytes ||
        files.Kind(log) == raft::durable::PathKind::kNothing;
    if (!lost && (LastRecoverable(report).index == 0 || !has_no_log))
      return std::unexpected(oldest.error());
    report.verdict = LogVerdict::kDamaged;
    report.file = lost ? FileName(*lost) : std::string(raft::wal::kTailFile);
    report.why = lost ? "the segment named in the `tail` file is missing"
                      : "the directory contains no log";
    return report;
  }
  const auto reading =
      raft::wal::InspectLog(files, log, *oldest, {.entry_bytes = kEntryBytes});
  if (!reading) return std::unexpected(reading.error());
  if (!places->snapshots.empty()) {
    auto found = ReadSnapshots(files, places->snapshots, reading->contents);
    if (!found) return std::unexpected(found.error());
    report.snapshots = std::move(*found);
  }
  Conclude(*reading, !places->snapshots.empty(), report);
  if (!places->snapshots.empty()) {
    if (auto judged = JudgeAsMember(files, places->snapshots, report); !judged)
      return std::unexpected(judged.error());
  }
  const raft::wal::Directory& found = reading->directory;
  for (size_t i = 0; i < found.segments.size(); ++i) {
    const std::string file = FileName(found.segments[i]);
    if (i < reading->range.begin) {
      report.unread.push_back(file);
      continue;
    }
    report.segments.push_back(found.segments[i]);
    // Behind damage nothing is known to be the log's.
    if (report.verdict == LogVerdict::kDamaged && file == report.file) break;
  }
  for (const auto* rest : {&found.left_overs, &found.others}) {
    report.unread.insert(report.unread.end(), rest->begin(), rest->end());
  }
  return report;
}

raft::EntryId LastRecoverable(const LogReport& report) {
  if (report.recoverable) return report.recoverable->last;
  return {report.last_term, report.last};
}

const LogReport& MostUpToDate(const std::vector<LogReport>& reports) {
  return *std::ranges::max_element(reports, {}, [](const LogReport& report) {
    const raft::EntryId last = LastRecoverable(report);
    return std::tuple(last.term, last.index,
                      report.verdict != LogVerdict::kDamaged);
  });
}

std::optional<std::pair<std::string, std::string>> OfDifferentClusters(
    const std::vector<LogReport>& reports) {
  const auto fit = [](uint64_t one, uint64_t other) {
    return one == 0 || other == 0 || one == other;
  };
  for (const LogReport& one : reports) {
    for (const LogReport& other : reports) {
      if (!std::ranges::equal(one.cluster_ids, other.cluster_ids, fit))
        return std::pair(one.directory, other.directory);
    }
  }
  return std::nullopt;
}

std::string RecoveryOf(const LogReport& report) {
  if (!report.recoverable) return "";
  const raft::Recoverable& kept = *report.recoverable;
  if (kept.last == raft::EntryId{report.last_term, report.last} &&
      kept.log_directory == report.directory && kept.left_out.empty())
    return "";
  std::string text =
      kept.last.index == 0
          ? "nothing is recoverable"
          : fmt::format(
                "entries 1..{}, the last of term {}; commit {}: recoverable",
                kept.last.index, kept.last.term, kept.commit);
  if (kept.snapshot.index > 0) {
    text += fmt::format(
        " with the {} at entry {}",
        kept.is_checkpoint ? "state on disk and the checkpoint" : "snapshot",
        kept.snapshot.index);
  }
  if (kept.log_directory != report.directory)
    text += " from " + raft::durable::ParentOf(kept.log_directory);
  for (const std::string& part : kept.left_out) text += "\nLeft out: " + part;
  return text + "\n";
}

std::string SnapshotWarnings(const LogReport& report) {
  std::string text;
  if (report.obsolete)
    text =
        "A snapshot makes the damaged segment obsolete, so the node can "
        "start.\n";
  for (const SnapshotFile& snapshot : report.snapshots) {
    if (!snapshot.is_damaged) continue;
    const bool is_newest = &snapshot == &report.snapshots.front();
    text += fmt::format("Warning: {} snapshot is damaged: {}\n",
                        is_newest ? "the newest" : "an older", snapshot.why);
  }
  return text;
}

std::string Conclusion(const LogReport& report) {
  std::string text =
      fmt::format("entries {}..{}, the last of term {}; {}: ", report.first,
                  report.last, report.last_term, TextOf(report.state));
  switch (report.verdict) {
    case LogVerdict::kIntact:
      return text + "intact";
    case LogVerdict::kTorn:
      return text + fmt::format("torn tail at {}:{}", report.file,
                                report.offset);
    case LogVerdict::kDamaged:
      return text + fmt::format("before the damage\ndamaged at {}:{}: {}{}",
                                report.file, report.offset, report.why,
                                report.below_commit
                                    ? " (committed entries follow the damage)"
                                    : "");
  }
  return text;
}

}  // namespace harness

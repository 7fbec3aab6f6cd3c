#include "harness/wal/log_cut.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "harness/wal/find_log.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/recoverable.h"
#include "raft/durable/disk_storage/disk_view.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_reader.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/record_data.h"

namespace harness {
namespace {

using raft::EntryId;
using raft::Index;
using raft::Result;
using raft::durable::DiskView;
using raft::durable::FileSystem;
using raft::durable::InOrder;
using raft::durable::Join;
using raft::wal::SnapshotRecord;

std::unexpected<raft::Error> Bad(std::string why) {
  return raft::Fail(raft::ErrorCode::kBadBytes, std::move(why));
}

// So many bytes of entries are copied at once.
constexpr uint64_t kEntryBytes = 1 << 20;

// The snapshots that the log leads on from and that there is a sound file of,
// the oldest first.
Result<std::vector<EntryId>> FindSnapshots(FileSystem& files,
                                           const raft::Recoverable& kept) {
  const std::string& directory = kept.snapshot_directory;
  std::vector<EntryId> found;
  if (kept.snapshot.index == 0) return found;
  const auto names = raft::durable::ListSnapshots(files, directory);
  if (!names) return std::unexpected(names.error());
  for (const EntryId& end : names->snapshots) {
    if (end.index > kept.snapshot.index || !kept.run.Continues(end)) continue;
    const auto snapshot =
        raft::durable::OpenVerifiedSnapshot(files, directory, end);
    if (snapshot) {
      found.insert(found.begin(), end);
    } else if (snapshot.error().code != raft::ErrorCode::kBadBytes) {
      return std::unexpected(snapshot.error());
    }
  }
  return found;
}

// Adds to `records` what the copy's log is to say of them.
Result<void> CopySnapshots(FileSystem& files, const std::string& from,
                           const std::string& to,
                           const std::vector<EntryId>& ends,
                           std::vector<SnapshotRecord>& records) {
  Result<void> copied = raft::durable::MakeSnapshotDirectory(files, to);
  for (const EntryId& end : ends) {
    if (!copied) return copied;
    const auto file = raft::durable::OpenVerifiedSnapshot(files, from, end);
    if (!file) return std::unexpected(file.error());
    records.push_back(raft::wal::RecordOf((*file)->head()));
    copied = raft::durable::SaveSnapshotOfAnySize(
        files, to, (*file)->head(),
        [&](const raft::durable::Put& put) { return (*file)->ReadAll(put); });
  }
  return copied;
}

// The copy keeps the ids of its cluster, so that another cluster refuses it. It
// has none if the source's are missing or damaged.
Result<void> CopyClusterIds(FileSystem& files, const std::string& from,
                            const std::string& to, bool& copied) {
  if (from.empty()) return {};
  const std::string path = Join(from, raft::durable::kIdentityFile);
  const auto kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  if (*kind != raft::durable::PathKind::kFile) return {};
  const Result<std::string> bytes = raft::durable::ReadFile(files, path);
  if (!bytes) return std::unexpected(bytes.error());
  const Result<raft::IdentityRecord> record =
      raft::DecodeIdentityRecord(*bytes);
  if (!record) return {};
  copied = true;
  return raft::durable::ReplaceFile(
      files, Join(to, raft::durable::kIdentityFile),
      raft::EncodeIdentityRecord(raft::IdentityOfCopy(*record)));
}

// Copies the entries [next, end) to `to`, some at a time.
Result<void> CopyEntries(const DiskView& from, Index next, Index end,
                         raft::wal::Log& to) {
  while (next < end) {
    raft::EntryList entries;
    const Result<void> copied =
        InOrder([&] { return from.Entries(next, end, kEntryBytes, entries); },
                [&] { return to.Append(entries, nullptr); });
    if (!copied) return copied;
    next += entries.size();
  }
  return {};
}

// Writes the copy's log: what it begins behind, entries, state, snapshots.
Result<void> WriteLog(FileSystem& files, const std::string& path,
                      const CutRequest& request, const LogCut& cut,
                      std::span<const SnapshotRecord> snapshots,
                      const DiskView& from) {
  Result<raft::wal::Log> log = raft::wal::Log::Create(
      files, path, {.preallocate = false, .number = request.number}, {});
  if (!log) return std::unexpected(log.error());
  Result<void> written;
  if (cut.first > 1) written = log->AppendSnapshot(snapshots.front());
  if (written) written = CopyEntries(from, cut.first, request.after + 1, *log);
  if (written) written = log->Append({}, &cut.state);
  for (const SnapshotRecord& snapshot : snapshots) {
    if (written && snapshot.index >= cut.first) {
      written = log->AppendSnapshot(snapshot);
    }
  }
  if (written) return log->Close();
  log->Abandon();
  return written;
}

Result<void> CheckThatNothingIsThere(FileSystem& files,
                                     const std::string& path) {
  const auto kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  if (*kind == raft::durable::PathKind::kNothing) return {};
  return raft::Fail(raft::ErrorCode::kIo, path + " already exists");
}

// Removes an unfinished copy: a file, or a directory with all that is in it.
Result<void> RemoveTree(FileSystem& files, const std::string& path) {
  if (files.Kind(path) == raft::durable::PathKind::kDirectory) {
    const auto names = files.List(path);
    if (!names) return std::unexpected(names.error());
    for (const std::string& name : *names) {
      const Result<void> removed = RemoveTree(files, Join(path, name));
      if (!removed) return removed;
    }
  }
  return files.Remove(path);
}

// Why the entries up to `after` cannot be copied.
std::string WhyNot(FileSystem& files, const CutRequest& request,
                   const raft::Recoverable& kept) {
  const auto oldest =
      OldestSnapshot(files, request.directory, request.snapshots);
  if (!oldest && kept.last.index == 0) return std::string(oldest.error().Text());
  const auto reading = raft::wal::InspectLog(
      files, request.directory, oldest.value_or(0), {.entry_bytes = 0});
  const Index base = reading ? reading->contents.base().index : 0;
  if (kept.last.index == 0 && base > 0) {
    return fmt::format(
        "{} starts after entry {}, and no usable snapshot covers the entries up "
        "to {}; specify the snapshot directory with --snapshots",
        request.directory, base, std::min(base, request.after));
  }
  const bool is_damaged = reading && reading->damage;
  return fmt::format("{}: the log is readable only up to entry {}{}{}",
                     request.directory, kept.last.index, is_damaged ? ": " : "",
                     is_damaged ? reading->damage->why : "");
}

Result<raft::Recoverable> Read(FileSystem& files, const CutRequest& request) {
  auto kept = raft::FindRecoverable(files,
                                    {.log_directory = request.directory,
                                     .snapshot_directory = request.snapshots},
                                    {.last_max = request.after});
  if (kept && kept->last.index < request.after)
    return Bad(WhyNot(files, request, *kept));
  return kept;
}

// What the copy is to be. It starts as early as the kept entries do.
Result<LogCut> Plan(FileSystem& files, const raft::Recoverable& kept) {
  auto snapshots = FindSnapshots(files, kept);
  if (!snapshots) return std::unexpected(snapshots.error());
  const bool has_start = kept.run.Continues({});
  if (!has_start && snapshots->empty())
    return Bad(kept.snapshot_directory + " changed while it was being read");
  return LogCut{.first = has_start ? 1 : snapshots->front().index + 1,
                .state = {.term = kept.term_max, .commit = kept.commit},
                .snapshots = *std::move(snapshots),
                .committed = kept.commit_max,
                .source = kept.log_directory,
                .left_out = kept.left_out};
}

}  // namespace

Result<LogCut> CutLog(FileSystem& files, const CutRequest& given) {
  const auto found = FindLog(files, given.directory, given.snapshots);
  if (!found) return std::unexpected(found.error());
  CutRequest request = given;
  request.directory = found->log;
  request.snapshots = found->snapshots;
  request.to = raft::durable::WithoutLastSlashes(given.to);
  if (request.to.empty()) return Bad("--to must name a directory");
  const std::string unfinished = request.to + ".tmp";
  const Result<void> free =
      InOrder([&] { return CheckThatNothingIsThere(files, request.to); },
              [&] { return CheckThatNothingIsThere(files, unfinished); });
  if (!free) return std::unexpected(free.error());
  const auto kept = Read(files, request);
  if (!kept) return std::unexpected(kept.error());
  auto cut = Plan(files, *kept);
  if (!cut) return cut;
  if (cut->source == request.directory) cut->source.clear();
  request.snapshots = kept->snapshot_directory;
  const DiskView from = raft::ViewOf(files, *kept, {});
  std::vector<SnapshotRecord> snapshots;
  const Result<void> made = files.MakeDirectory(unfinished);
  if (!made) return std::unexpected(made.error());
  const Result<void> written = InOrder(
      [&] {
        return CopySnapshots(files, request.snapshots, Join(unfinished, "snap"),
                             cut->snapshots, snapshots);
      },
      [&] {
        return CopyClusterIds(files, request.snapshots,
                              Join(unfinished, "snap"), cut->has_ids);
      },
      [&] {
        return WriteLog(files, Join(unfinished, "wal"), request, *cut,
                        snapshots, from);
      },
      [&] { return files.Rename(unfinished, request.to); });
  if (!written) {
    if (RemoveTree(files, unfinished)) return std::unexpected(written.error());
    return raft::Fail(
        written.error().code,
        fmt::format("{} (the copy in {} is incomplete: remove it)",
                    written.error().Text(), unfinished));
  }
  const Result<void> named =
      files.SyncDirectory(raft::durable::ParentOf(request.to));
  if (named) return cut;
  return raft::Fail(
      named.error().code,
      fmt::format(
          "{} ({} is complete, but not synced: a power failure may lose it)",
          named.error().Text(), request.to));
}

}  // namespace harness

#include "raft/cluster/node/identity_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "raft/cluster/node/identity/set_aside.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace raft {
namespace {

using durable::PathKind;

// A path that is no directory counts as a log: opening it reports the problem.
Result<bool> HasLog(durable::FileSystem& files, const std::string& directory) {
  const Result<PathKind> kind = files.Kind(directory);
  if (!kind) return std::unexpected(kind.error());
  if (*kind != PathKind::kDirectory) return *kind != PathKind::kNothing;
  const Result<std::vector<std::string>> names = files.List(directory);
  if (!names) return std::unexpected(names.error());
  return std::ranges::any_of(
      *names, [](const std::string& name) { return name.ends_with(".wal"); });
}

Result<void> CheckForMarkers(durable::FileSystem& files,
                             const std::string& directory) {
  for (const std::string_view marker :
       {durable::kRestoreMarker, durable::kForceMarker}) {
    const std::string path = durable::Join(directory, marker);
    const Result<PathKind> kind = files.Kind(path);
    if (!kind) return std::unexpected(kind.error());
    if (*kind == PathKind::kNothing) continue;
    return Fail(ErrorCode::kBadState,
                fmt::format("{} shows that the creation of a new cluster was "
                            "interrupted: repeat that command",
                            path));
  }
  return {};
}

}  // namespace

std::string IdentityPath(std::string_view snapshot_directory) {
  return durable::Join(snapshot_directory, durable::kIdentityFile);
}

Result<std::optional<std::string>> OpenIdentityFile(
    durable::FileSystem& files, const durable::DiskOptions& options,
    bool& created) {
  const std::string path = IdentityPath(options.snapshot_directory);
  const Result<bool> has_log = HasLog(files, options.log_directory);
  if (!has_log) return std::unexpected(has_log.error());
  if (!*has_log) {
    const Result<void> made =
        durable::MakeSnapshotDirectory(files, options.snapshot_directory);
    if (!made) return std::unexpected(made.error());
  }
  const Result<void> finished =
      CheckForMarkers(files, options.snapshot_directory);
  if (!finished) return std::unexpected(finished.error());
  const Result<PathKind> kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  if (*kind == PathKind::kNothing) {
    if (*has_log) return std::nullopt;
    const Result<void> written = durable::ReplaceFile(files, path, "");
    if (!written) return std::unexpected(written.error());
    created = true;
    return "";
  }
  Result<std::string> bytes = durable::ReadFile(files, path);
  if (!bytes) return std::unexpected(std::move(bytes.error()));
  if (auto record = DecodeIdentityRecord(*bytes);
      record && record->repair != RepairPhase::kNone) {
    const Result<void> repaired = FinishRepair(files, options, *bytes, *record);
    if (!repaired) return std::unexpected(repaired.error());
    return EncodeIdentityRecord(*record);
  }
  if (!*has_log && bytes->empty()) {
    // A killed process may have created the file without an fsync.
    const Result<void> synced = files.SyncDirectory(options.snapshot_directory);
    if (!synced) return std::unexpected(synced.error());
  }
  if (*has_log || bytes->empty()) return *std::move(bytes);
  return Fail(
      ErrorCode::kBadState,
      fmt::format(
          "{} shows that this member had a log, but {} is missing or empty: "
          "mount or restore it, or replace the member by one with a new id. If "
          "no "
          "quorum remains, force another member, or a copy from 'raftproof wal "
          "cut', or restore a backup",
          path, options.log_directory));
}

void UndoIdentityFile(durable::FileSystem& files,
                      const durable::DiskOptions& options) {
  if (HasLog(files, options.log_directory).value_or(true)) return;
  // An empty file that stays does no harm.
  (void)files.Remove(IdentityPath(options.snapshot_directory));
}

Result<IdentityRecord> ReadIdentityRecord(durable::FileSystem& files,
                                          std::string_view directory) {
  const std::string path = IdentityPath(directory);
  const Result<durable::PathKind> kind = files.Kind(path);
  if (!kind) return std::unexpected(kind.error());
  if (*kind == durable::PathKind::kNothing) return IdentityRecord();
  const Result<std::string> bytes = durable::ReadFile(files, path);
  if (!bytes) return std::unexpected(bytes.error());
  return DecodeIdentityRecord(*bytes).value_or(IdentityRecord());
}

}  // namespace raft

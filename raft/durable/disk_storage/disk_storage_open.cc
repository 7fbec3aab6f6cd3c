// How a DiskStorage comes to be, and how it is opened again.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/snapshots/snapshot_reader.h"
#include "raft/durable/wal/contents.h"
#include "raft/durable/wal/directory.h"

namespace raft::durable {
namespace {

using wal::Contents;

// True if the log leads to `end`, and on from there.
bool Reaches(const Contents& contents, EntryId end) {
  const EntryId base = contents.base();
  if (end.index < base.index || end.index > contents.last_index()) return false;
  if (end.index == base.index) return base.term == 0 || base.term == end.term;
  return contents.terms().At(end.index) == end.term;
}

// A large snapshot is only verified.
Result<SnapshotPtr> LoadUnlessLarge(FileSystem& files,
                                    const DiskOptions& options, EntryId end) {
  const std::string& directory = options.snapshot_directory;
  if (const std::optional<uint64_t> chunk = options.snapshot_chunk_bytes) {
    const auto reader = OpenVerifiedSnapshot(files, directory, end, *chunk);
    if (!reader) return std::unexpected(reader.error());
    if ((*reader)->data_bytes() > *chunk) {
      return std::make_shared<const Snapshot>((*reader)->head());
    }
  }
  return LoadSnapshot(files, directory, end);
}

// Chooses the snapshot to begin with, while a log is being opened.
class Beginning {
 public:
  Beginning(FileSystem& files, const DiskOptions& options, SnapshotNames names)
      : files_(files), options_(options), names_(std::move(names)) {}

  // Accepts a log that is this node's and leads on from a snapshot that can be
  // read, or from the beginning.
  Result<void> Accept(const Contents& contents,
                      const wal::Directory& directory);
  // Makes the snapshots that are left durable, and removes what is of no use
  // now that the log is open.
  Result<void> Tidy(const Contents& contents);

  const SnapshotPtr& snapshot() const { return snapshot_; }
  // Those that the log records and that may serve, the oldest first.
  const std::vector<EntryId>& recorded() const { return recorded_; }
  std::vector<std::string>& warnings() { return warnings_; }

 private:
  Result<void> AcceptMetadata(const Contents& contents) const;

  FileSystem& files_;
  const DiskOptions& options_;
  SnapshotNames names_;
  SnapshotPtr snapshot_;
  std::vector<EntryId> recorded_;
  std::vector<EntryId> damaged_;  // Newer ones that cannot be read.
  std::vector<std::string> warnings_;
};

Result<void> Beginning::AcceptMetadata(const Contents& contents) const {
  const std::string found = contents.metadata().value_or("");
  if (!options_.metadata || found.empty() || found == *options_.metadata) {
    return {};
  }
  return Fail(ErrorCode::kBadBytes,
              fmt::format("{} is the log of another node or cluster",
                          options_.log_directory),
              ErrorCause::kForeignLog);
}

Result<void> Beginning::Accept(const Contents& contents,
                               const wal::Directory& directory) {
  const Result<void> mine = AcceptMetadata(contents);
  if (!mine) return mine;
  for (const EntryId& end : names_.snapshots) {
    if (!contents.Recorded(end)) continue;
    RAFT_CHECK(recorded_.empty() || end.index <= recorded_.front().index,
               "the snapshots at {} and {} are out of order", end.index,
               recorded_.front().index);
    if (snapshot_ == nullptr && Reaches(contents, end)) {
      Result<SnapshotPtr> loaded = LoadUnlessLarge(files_, options_, end);
      if (!loaded && loaded.error().code != ErrorCode::kBadBytes) {
        return std::unexpected(loaded.error());
      }
      if (!loaded) {
        warnings_.push_back(loaded.error().detail);
        damaged_.push_back(end);
        continue;
      }
      snapshot_ = std::move(*loaded);
    }
    recorded_.insert(recorded_.begin(), end);
  }
  // The next start lacks the newer snapshots that Tidy removes, and must find
  // its segments without them.
  const Index used = snapshot_ == nullptr ? 0 : snapshot_->index;
  const bool reopens = wal::FindSegments(directory, used).missing.empty();
  if (reopens && (snapshot_ != nullptr || contents.base().index == 0))
    return {};
  return Fail(
      ErrorCode::kBadBytes,
      fmt::format("{} starts after index {}, and no snapshot in {} that is "
                  "readable and recorded covers the gap{}{}",
                  options_.log_directory, contents.base().index,
                  options_.snapshot_directory, warnings_.empty() ? "" : ": ",
                  warnings_.empty() ? "" : warnings_.front()));
}

Result<void> Beginning::Tidy(const Contents& contents) {
  // Or they would count as the newest ones, for which older ones go.
  const Result<void> synced = InOrder(
      [&] {
        return SetAsideSnapshots(files_, options_.snapshot_directory, damaged_);
      },
      [&] {
        return SyncSnapshots(files_, options_.snapshot_directory, recorded_);
      });
  if (!synced) return synced;
  for (const std::string& name : names_.left_overs) {
    const Result<void> removed =
        files_.Remove(Join(options_.snapshot_directory, name));
    if (!removed) return removed;
  }
  for (const EntryId& end : names_.snapshots) {
    if (contents.Recorded(end)) continue;
    const Result<void> removed =
        RemoveSnapshot(files_, options_.snapshot_directory, end);
    if (!removed) return removed;
  }
  for (const std::string& name : names_.others) {
    warnings_.push_back(fmt::format("ignored {}: not a snapshot file",
                                    Join(options_.snapshot_directory, name)));
  }
  return {};
}

// Opens the log from its oldest snapshot on. After damage, each snapshot gets
// an attempt without the segments before it. `if_accepted` can end an attempt
// before it changes anything.
Result<wal::OpenedLog> OpenNeededSegments(FileSystem& files,
                                          const DiskOptions& options,
                                          const Result<void>& if_accepted,
                                          std::optional<Beginning>& beginning) {
  const Result<SnapshotNames> names =
      ListSnapshots(files, options.snapshot_directory);
  if (!names) return std::unexpected(names.error());
  const Result<wal::Directory> directory =
      wal::ReadDirectory(files, options.log_directory);
  if (!directory) return std::unexpected(directory.error());
  wal::LogOptions log_options = options.log;
  log_options.entry_bytes =
      std::min(log_options.entry_bytes, options.cache_bytes);
  const auto open = [&](Index oldest) {
    beginning.emplace(files, options, *names);
    const auto accept = [&](const Contents& contents) -> Result<void> {
      if (auto accepted = beginning->Accept(contents, *directory); !accepted)
        return accepted;
      // An unrecorded or damaged snapshot makes no segment obsolete.
      const SnapshotPtr& used = beginning->snapshot();
      const bool is_usable = used != nullptr && used->index >= oldest;
      if (log_options.drops_obsolete_segments && !is_usable)
        return Fail(ErrorCode::kBadBytes);
      return if_accepted;
    };
    return wal::Log::Open(files, options.log_directory, log_options, oldest,
                          accept);
  };
  Result<wal::OpenedLog> whole =
      open(wal::OldestReached(directory->segments, names->snapshots));
  if (whole || whole.error().code != ErrorCode::kBadBytes) return whole;
  log_options.drops_obsolete_segments = true;
  for (auto end = names->snapshots.rbegin(); end != names->snapshots.rend();
       ++end) {
    if (wal::FirstKept(directory->segments, end->index) == 0) continue;
    Result<wal::OpenedLog> rest = open(end->index);
    if (rest) {
      rest->warnings.push_back(
          fmt::format("{}; the snapshot at index {} makes that segment "
                      "obsolete, so it was removed. Check this disk",
                      whole.error().Text(), end->index));
    }
    if (rest || rest.error().code != ErrorCode::kBadBytes) return rest;
  }
  return whole;
}

DiskWriterOptions WriterOptionsOf(const DiskOptions& options) {
  return {.snapshot_directory = options.snapshot_directory,
          .snapshots_kept = options.snapshots_kept};
}

DiskViewOptions ViewOptionsOf(const DiskOptions& options,
                              const wal::Log& log) {
  return {.log_directory = options.log_directory,
          .number = log.number(),
          .cache_bytes = options.cache_bytes,
          .page_bytes = options.page_bytes};
}

}  // namespace

Result<DiskStorage> DiskStorage::Create(FileSystem& files,
                                        const DiskOptions& options,
                                        const DiskBirth& birth) {
  RAFT_CHECK(options.snapshots_kept > 0, "snapshots_kept must be positive");
  const Result<void> made =
      MakeSnapshotDirectory(files, options.snapshot_directory);
  if (!made) return std::unexpected(made.error());
  const Result<SnapshotNames> names =
      ListSnapshots(files, options.snapshot_directory);
  if (!names) return std::unexpected(names.error());
  if (!names->snapshots.empty()) {
    const bool exists =
        files.Kind(options.log_directory) == PathKind::kDirectory;
    return Fail(ErrorCode::kBadState,
                fmt::format("{} has snapshots, but {} {}",
                            options.snapshot_directory, options.log_directory,
                            exists ? "has no log for them" : "does not exist"));
  }
  Result<wal::Log> log = wal::Log::Create(
      files, options.log_directory, options.log,
      {.metadata = options.metadata, .entries = birth.entries,
       .state = birth.state});
  if (!log) return std::unexpected(log.error());
  DiskView view(files, ViewOptionsOf(options, *log), nullptr, Contents(1));
  if (!birth.entries.empty()) {
    view.Show(view.Prepare(nullptr, birth.entries, &birth.state, true));
  }
  DiskWriter writer(files, WriterOptionsOf(options), std::move(*log), {},
                    view.LastIndex());
  return DiskStorage(files, options, std::move(view), std::move(writer));
}

Result<void> DiskStorage::Verify(FileSystem& files,
                                 const DiskOptions& options) {
  std::optional<Beginning> beginning;
  const Error error =
      OpenNeededSegments(files, options, Fail(ErrorCode::kStopped), beginning)
          .error();
  if (error.code == ErrorCode::kStopped) return {};
  return std::unexpected(error);
}

Result<OpenedDisk> DiskStorage::Open(FileSystem& files,
                                     const DiskOptions& options) {
  RAFT_CHECK(options.snapshots_kept > 0, "snapshots_kept must be positive");
  std::optional<Beginning> chosen;
  Result<wal::OpenedLog> opened =
      OpenNeededSegments(files, options, {}, chosen);
  if (!opened) return std::unexpected(opened.error());
  Beginning& beginning = *chosen;
  const Contents& contents = opened->contents;
  const Result<void> tidied = beginning.Tidy(contents);
  if (!tidied) {
    opened->log.Abandon();
    return std::unexpected(tidied.error());
  }
  std::vector<std::string> warnings = std::move(opened->warnings);
  std::ranges::move(beginning.warnings(), std::back_inserter(warnings));
  DiskView view(files, ViewOptionsOf(options, opened->log),
                beginning.snapshot(), contents);
  DiskWriter writer(files, WriterOptionsOf(options), std::move(opened->log),
                    beginning.recorded(), contents.last_index());
  return OpenedDisk{
      DiskStorage(files, options, std::move(view), std::move(writer)),
      std::move(warnings)};
}

}  // namespace raft::durable

#include "raft/cluster/node/recoverable.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <tuple>
#include <utility>

#include "raft/cluster/node/durable_state.h"
#include "raft/cluster/node/identity/set_aside.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/snapshots/snapshot_reader.h"

namespace raft {
namespace {

using durable::Join;

// So many bytes of a run's entries are in memory, and are read back at once.
constexpr uint64_t kRunEntryBytes = 1 << 20;

EntryId LastOf(const wal::LogRun& run) {
  const Index last = run.contents.last_index();
  if (last == run.base.index) return run.base;
  return {run.contents.terms().At(last), last};
}

// A run without entries after `end`.
wal::LogRun RunAt(EntryId end) {
  wal::LogRun run = {.base = end};
  run.contents.Add(
      {.record = {}, .content = wal::SnapshotRecord{end.index, end.term}});
  return run;
}

class RecoverySearch {
 public:
  RecoverySearch(durable::FileSystem& files, const RecoveryLimits& limits)
      : files_(files), limits_(limits) {}

  // Of equal candidates, the first one added is chosen.
  Result<void> Add(std::string log_directory, std::string snapshot_directory);
  Recoverable Finish() &&;

 private:
  auto RankOf(const wal::LogRun& run) const {
    const EntryId last = LastOf(run);
    return std::tuple(last.index >= limits_.last_max, last.term, last.index);
  }
  Result<void> ChooseSnapshot(Recoverable& found);
  Result<void> ChooseRun(Recoverable& found);

  durable::FileSystem& files_;
  const RecoveryLimits limits_;
  std::optional<Recoverable> best_;
  Term term_max_ = 0;
  Index commit_max_ = 0;
  Index checkpoint_max_ = 0;
  // Where each run and each unusable snapshot ends, and its description.
  std::vector<std::pair<EntryId, std::string>> pieces_;
};

Result<void> RecoverySearch::ChooseSnapshot(Recoverable& found) {
  const std::string& directory = found.snapshot_directory;
  if (directory.empty()) return {};
  const auto names = NamesIn(files_, directory);
  if (!names) return std::unexpected(names.error());
  if (names->empty()) return {};
  const auto listed = durable::ListSnapshots(files_, directory);
  if (!listed) return std::unexpected(listed.error());
  for (const EntryId& end : listed->snapshots) {
    term_max_ = std::max(term_max_, end.term);
    commit_max_ = std::max(commit_max_, end.index);
    if (end.index > limits_.last_max || found.snapshot.index != 0) continue;
    const auto file = durable::OpenVerifiedSnapshot(files_, directory, end);
    if (!file && file.error().code != ErrorCode::kBadBytes)
      return std::unexpected(file.error());
    if (!file) {
      pieces_.emplace_back(end, file.error().Text());
      continue;
    }
    const std::string path = Join(directory, durable::SnapshotFileName(end));
    const Result<bool> is_checkpoint = IsCheckpointFile(files_, path);
    if (!is_checkpoint) return std::unexpected(is_checkpoint.error());
    if (*is_checkpoint) checkpoint_max_ = std::max(checkpoint_max_, end.index);
    if (*is_checkpoint && limits_.state_index <= end.index) {
      pieces_.emplace_back(end, path + " is a checkpoint without its state");
      continue;
    }
    found.snapshot = (*file)->head();
    found.is_checkpoint = *is_checkpoint;
  }
  return {};
}

Result<void> RecoverySearch::ChooseRun(Recoverable& found) {
  const EntryId start = {found.snapshot.term, found.snapshot.index};
  found.run = RunAt(start);
  const auto names = NamesIn(files_, found.log_directory);
  if (!names) return std::unexpected(names.error());
  if (names->empty()) return {};
  const auto consider = [&](wal::LogRun run) {
    const EntryId last = LastOf(run);
    if (last.index > run.base.index) {
      pieces_.emplace_back(
          last,
          fmt::format("entries {} to {} in {} do not continue the kept "
                      "ones",
                      run.base.index + 1, last.index, found.log_directory));
    }
    if (run.Continues(start) && RankOf(run) >= RankOf(found.run))
      found.run = std::move(run);
  };
  Result<wal::LogRuns> log = wal::ForEachRun(
      files_, found.log_directory, {.entry_bytes = kRunEntryBytes}, consider);
  if (!log) return std::unexpected(log.error());
  found.log = *std::move(log);
  term_max_ = std::max(term_max_, found.log.term);
  commit_max_ = std::max(commit_max_, found.log.commit);
  return {};
}

Result<void> RecoverySearch::Add(std::string log_directory,
                                 std::string snapshot_directory) {
  Recoverable found = {.log_directory = std::move(log_directory),
                       .snapshot_directory = std::move(snapshot_directory)};
  Result<void> done = ChooseSnapshot(found);
  if (done) done = ChooseRun(found);
  if (done && (!best_ || RankOf(found.run) > RankOf(best_->run)))
    best_ = std::move(found);
  return done;
}

// Only the run's own commit index counts: a later run may have committed other
// entries at the same indexes.
Recoverable RecoverySearch::Finish() && {
  Recoverable found = std::move(best_).value_or(Recoverable());
  wal::Contents& contents = found.run.contents;
  const EntryId end = LastOf(found.run);
  found.last = end;
  if (end.index > limits_.last_max) {
    found.last = {contents.terms().At(limits_.last_max), limits_.last_max};
  }
  found.commit = std::clamp(contents.state().commit, found.snapshot.index,
                            found.last.index);
  found.term_max = term_max_;
  found.commit_max = commit_max_;
  found.checkpoint_max = checkpoint_max_;
  contents.Add(
      {.record = {},
       .content = HardState{.term = term_max_, .commit = found.commit}});
  for (auto& [last, description] : pieces_) {
    if (last.index > end.index || last.term > end.term)
      found.left_out.push_back(std::move(description));
  }
  if (commit_max_ > end.index) {
    found.left_out.push_back(
        fmt::format("entries {} to {} were committed, and cannot be recovered",
                    end.index + 1, commit_max_));
  }
  return found;
}

}  // namespace

// Without a readable identity every repair counts. A log that was refilled or
// forced since then has a higher term.
Result<Recoverable> FindRecoverable(durable::FileSystem& files,
                                    const durable::DiskOptions& disk,
                                    const RecoveryLimits& limits) {
  const std::string& directory = disk.snapshot_directory;
  RecoverySearch search(files, limits);
  if (auto added = search.Add(disk.log_directory, directory); !added)
    return std::unexpected(added.error());
  if (directory.empty()) return std::move(search).Finish();
  const auto identity = ReadIdentityRecord(files, directory);
  if (!identity) return std::unexpected(identity.error());
  const auto floors = SetAsideFloors(files, directory);
  if (!floors) return std::unexpected(floors.error());
  for (const Term floor : *floors) {
    if (*identity != IdentityRecord() &&
        (floor <= identity->refilled || floor > identity->term_floor))
      continue;
    const durable::DiskOptions aside =
        DirectoriesIn(Join(directory, SetAsideName(floor)));
    if (auto added = search.Add(aside.log_directory, aside.snapshot_directory);
        !added)
      return std::unexpected(added.error());
  }
  return std::move(search).Finish();
}

durable::DiskView ViewOf(durable::FileSystem& files, const Recoverable& found,
                         const Snapshot& snapshot) {
  const wal::Contents& contents = found.run.contents;
  durable::DiskView view(files,
                         {.log_directory = found.log_directory,
                          .number = found.log.number,
                          .cache_bytes = kRunEntryBytes,
                          .page_bytes = kRunEntryBytes},
                         snapshot.index == 0
                             ? nullptr
                             : std::make_shared<const Snapshot>(snapshot),
                         contents);
  wal::EntryPlaces places = contents.places();
  view.Hear({.end = contents.last_index(), .places = places.Take()});
  return view;
}

}  // namespace raft

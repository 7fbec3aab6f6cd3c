#include "harness/world/disk/file_disk.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/world/disk/disk_usage.h"
#include "raft/base/check.h"
#include "raft/durable/disk_storage/disk_write.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace harness {
namespace {

using invariants::Event;
using raft::Result;
using raft::durable::DiskAnswer;
using raft::durable::DiskStorage;
using raft::durable::DiskWrite;

constexpr std::string_view kLog = kLogDirectory;
constexpr std::string_view kSnapshots = kSnapshotDirectory;

// So many ends of a power cut have numbers.
constexpr uint64_t kEndsMost = 32;

// The calls that Fail lets fail; nothing: of any kind.
constexpr auto kFailing = std::to_array<std::optional<FileCall>>(
    {std::nullopt, FileCall::kSyncData, FileCall::kWrite,
     FileCall::kSyncDirectory, FileCall::kRename, FileCall::kTruncate,
     FileCall::kOpen, FileCall::kRemove});
static_assert(kFailing.size() == FileDisk::kFailingNames.size());

// With threads, so many bytes of entries stay in memory, and so many are read
// back at once: two or three.
constexpr uint64_t kCacheBytes = 200;

// The data of some snapshots are written with what surrounds them, of others
// by themselves.
constexpr uint64_t kPieceBytes = 48;

// An entry takes some 100 bytes of a log: saves of two are written in pieces,
// and where one of a few stands is remembered.
constexpr uint64_t kWriteBytes = 150;
constexpr uint64_t kPlaceBytes = 250;

size_t SnapshotsKept(raft::NodeId id) { return id % 2 == 1 ? 2 : 1; }

// What `storage` shows.
raft::MemoryStorage CopyOf(const DiskStorage& storage) {
  raft::MemoryStorage copy;
  (void)copy.ApplySnapshot(*storage.Snapshot());
  raft::EntryList entries;
  if (storage.FirstIndex() <= storage.LastIndex()) {
    (void)storage.Entries(storage.FirstIndex(), storage.LastIndex() + 1,
                          raft::kUnlimited, entries);
  }
  copy.Append(entries);
  copy.SetHardState(storage.hard_state());
  return copy;
}

void Require(const Result<void>& done, std::string_view what) {
  RAFT_CHECK(done.has_value(), "{}: {}", what, done.error().Text());
}

}  // namespace

raft::durable::DiskOptions FileDisk::Options(bool marks) const {
  const bool odd = id_ % 2 == 1;
  raft::durable::DiskOptions options = {
      .log_directory = std::string(kLog),
      .snapshot_directory = std::string(kSnapshots),
      .metadata = fmt::format("node {}", id_),
      .snapshots_kept = SnapshotsKept(id_),
      .page_bytes = kCacheBytes,
      .log = {.segment_bytes = odd ? uint64_t{1024} : uint64_t{1500},
              .preallocate = odd,
              .marks = marks,
              .number = id_,
              .write_bytes = kWriteBytes,
              .place_bytes = kPlaceBytes,
              .detects_lost_tail = synced_file_},
      // No volume is mounted here: an empty directory has lost its files.
      .create_in_empty_directory = false};
  if (threads_) options.cache_bytes = kCacheBytes;
  return options;
}

FileDisk::FileDisk(raft::NodeId id, const Setup& setup)
    : id_(id),
      threads_(setup.threads != 0),
      slow_reads_(setup.slow_reads != 0),
      direct_(setup.direct_storage != 0 && !threads_),
      synced_file_(setup.synced_file != 0) {}

const raft::wal::Log& FileDisk::log() const {
  return whole_ ? whole_->log() : appender_->writer().log();
}

void FileDisk::Measure(bool pruned, Output& output) const {
  std::optional<Retention> retention;
  if (pruned && (*storage().Snapshot())->index != 0) {
    retention = {SnapshotsKept(id_) + failed_compactions_,
                 storage().FirstIndex()};
  }
  MeasureDisk(files_, retention, output.resources);
}

void FileDisk::Take(DiskStorage storage) {
  if (direct_) {
    whole_.emplace(std::move(storage));
    return;
  }
  raft::durable::DiskHalves halves = std::move(storage).Split(files_);
  view_.emplace(std::move(halves.view));
  appender_.emplace(std::move(halves.writer));
}

FileDisk::FileDisk(const FileDisk& other)
    : id_(other.id_),
      threads_(other.threads_),
      slow_reads_(other.slow_reads_),
      direct_(other.direct_),
      synced_file_(other.synced_file_),
      files_(other.files_),
      read_(other.read_),
      requested_(other.requested_),
      returning_(other.returning_),
      failed_compactions_(other.failed_compactions_),
      faulted_(other.faulted_),
      segment_(other.segment_),
      is_new_(other.is_new_),
      killed_(other.killed_) {
  if (other.whole_) whole_.emplace(*other.whole_, files_);
  if (!other.view_) return;
  view_.emplace(*other.view_, files_);
  appender_.emplace(*other.appender_, files_);
}

Result<void> FileDisk::Noted(Result<void> done, Output& output) {
  const uint64_t segment = log().segments().back().sequence;
  if (std::exchange(segment_, segment) != segment) {
    output.Note(Event::kSegmentCut);
  }
  if (!done) Measure(/*pruned=*/false, output);
  if (!done && files_.space()) output.Note(Event::kDiskFull);
  return done;
}

Result<void> FileDisk::Heard(const DiskAnswer& answer, Output& output) {
  view_->Hear(answer);
  if (answer.durable) return Noted({}, output);
  return Noted(std::unexpected(answer.durable.error()), output);
}

Result<void> FileDisk::Write(const raft::SnapshotPtr& snapshot,
                             std::span<const raft::Entry> entries,
                             const raft::HardState* hard_state, bool waits,
                             Output& output) {
  if (whole_)
    return Noted(whole_->Write(snapshot, entries, hard_state), output);
  // Without threads, every sync is for all that was written.
  DiskWrite write = view_->Prepare(snapshot, entries, hard_state,
                                   waits || !threads_);
  view_->Show(write);
  appender_->Add(std::move(write));
  if (threads_ && id_ % 2 == 0) return {};
  return Noted(appender_->Write(), output);
}

Result<bool> FileDisk::Sync(Output& output) {
  const bool waits = whole_ || appender_->waits();
  const Result<void> done = whole_ ? Noted(whole_->Sync(), output)
                                   : Heard(appender_->Finish(), output);
  if (!done) return std::unexpected(done.error());
  Measure(/*pruned=*/waits, output);
  return waits;
}

Result<bool> FileDisk::Turn(raft::Index applied) {
  if (!threads_) return false;
  view_->SetApplied(applied);
  const bool has_read = !read_.empty();
  for (Read& read : std::exchange(read_, {})) {
    const Result<void> taken = view_->Take(read.wanted, std::move(read.entries));
    RAFT_CHECK(taken || faulted_ || !slow_reads_,
               "a read-back failed without a disk fault: {}",
               taken.error().Text());
    if (!taken) return std::unexpected(taken.error());
  }
  while (auto wanted = view_->TakeWanted()) {
    RAFT_CHECK(wanted->high <= applied + 1,
               "a background read includes entry {}, but only entries up to {} "
               "are safe from being overwritten",
               wanted->high - 1, applied);
    if (slow_reads_) {
      requested_.push_back(std::move(*wanted));
      continue;
    }
    auto entries = raft::wal::ReadEntries(files_, *wanted);
    read_.push_back({std::move(*wanted), std::move(entries)});
  }
  return has_read;
}

bool FileDisk::HasFailedRead() const {
  const auto failed = [](const Read& read) { return !read.entries; };
  return std::ranges::any_of(read_, failed) ||
         std::ranges::any_of(returning_, failed);
}

void FileDisk::Tick() {
  for (Read& read : std::exchange(returning_, {})) {
    read_.push_back(std::move(read));
  }
  for (raft::wal::EntriesToRead& wanted : std::exchange(requested_, {})) {
    auto entries = raft::wal::ReadEntries(files_, wanted);
    returning_.push_back({std::move(wanted), std::move(entries)});
  }
}

Result<void> FileDisk::Compact(raft::Index index, uint64_t keep,
                               const raft::ConfState& conf_state,
                               const raft::Payload& data, Output& output) {
  Result<void> done = Snapshot(index, keep, conf_state, data, output);
  if (done) {
    Measure(/*pruned=*/true, output);
  } else {
    ++failed_compactions_;
  }
  return done;
}

Result<void> FileDisk::Snapshot(raft::Index index, uint64_t keep,
                                const raft::ConfState& conf_state,
                                const raft::Payload& data, Output& output) {
  if (whole_) {
    return Noted(whole_->Compact(index, conf_state, data, keep), output);
  }
  if (const auto& failure = appender_->writer().failure()) {
    return std::unexpected(*failure);
  }
  const Result<raft::SnapshotPtr> snapshot =
      view_->MakeSnapshot(index, conf_state, data);
  if (!snapshot) return std::unexpected(snapshot.error());
  const Result<void> saved =
      raft::durable::SaveSnapshot(files_, kSnapshots, **snapshot, kPieceBytes);
  if (!saved) return Noted(saved, output);
  return Heard(appender_->Record(view_->Compact(*snapshot, keep)), output);
}

void FileDisk::Kill() {
  appender_.reset();
  view_.reset();
  whole_.reset();
  read_.clear();
  requested_.clear();
  returning_.clear();
  failed_compactions_ = 0;
  faulted_ = false;
  files_.Kill();
  files_.ClearFault();
  files_.SetSpace(std::nullopt);
  killed_ = true;
}

uint64_t FileDisk::ends() const {
  uint64_t ends = 1;
  for (const uint32_t ways : files_.CrashChoices()) {
    ends = std::min(ends * ways, kEndsMost);
  }
  return ends;
}

void FileDisk::CutPower(uint64_t keep) {
  const std::vector<uint32_t> ways = files_.CrashChoices();
  std::vector<uint32_t> choices = files_.SeenChoices();
  const uint64_t ends = this->ends();
  if (keep >= kInOrder) {
    const uint64_t kept = std::min<uint64_t>(keep - kInOrder, choices.size());
    std::ranges::fill(std::span(choices).subspan(kept), 0);
  } else if (keep < ends) {
    uint64_t rest = keep;
    for (size_t i = 0; i < ways.size(); ++i) {
      // The digits of the number say it; those of more than there are numbers
      // for are drawn by it.
      raft::Fingerprint drawn(keep);
      drawn.Add(i);
      const uint64_t digit =
          ends < kEndsMost || keep == 0 ? rest : drawn.Get() >> 32;
      choices[i] = static_cast<uint32_t>(digit % ways[i]);
      rest /= ways[i];
    }
  }
  files_.Crash(choices);
  Kill();
  killed_ = false;
}

std::optional<raft::MemoryStorage> FileDisk::Open(
    const raft::MemoryStorage& initial, std::optional<uint64_t> fails,
    Output& output) {
  const bool is_new = std::exchange(is_new_, false);
  // The worst case for a restart. Stored traces number the outcomes of a power
  // cut with these files present.
  files_.KeepDiscardedFiles();
  const auto left = raft::durable::ListSnapshots(files_, kSnapshots);
  RAFT_CHECK(is_new || left.has_value(), "cannot open the storage: {}",
             left.error().Text());
  if (is_new && WasOfEtcd()) {
    Result<raft::durable::OpenedDisk> old =
        raft::durable::StartDisk(files_, Options(/*marks=*/false));
    Require(old ? old->storage.Close() : std::unexpected(old.error()),
            "creating a log in etcd's format");
  }
  if (fails) Fail(*fails);
  Result<raft::durable::OpenedDisk> opened =
      raft::durable::StartDisk(files_, Options());
  const bool failed = fails && !files_.has_fault();
  files_.ClearFault();
  if (!opened && failed) {
    output.resources.push_back({"open_files_after_failure",
                                "open files after a failed start",
                                files_.open_files(), 0});
    Kill();
    return std::nullopt;
  }
  RAFT_CHECK(opened.has_value(), "cannot open the storage: {}",
             opened.error().Text());
  // A start survives such damage, but no crash may cause it.
  for (const std::string& warning : opened->warnings) {
    RAFT_CHECK(!warning.contains("obsolete"), "cannot open the storage: {}",
               warning);
  }
  DiskStorage& storage = opened->storage;
  const raft::SnapshotPtr first = *initial.Snapshot();
  if (is_new && first->index != 0) {
    Require(storage.Write(first, {}, &initial.hard_state()),
            "initializing the disk");
    Require(storage.Sync(), "initializing the disk");
  }
  raft::MemoryStorage found = is_new ? initial : CopyOf(storage);
  Take(std::move(storage));
  if (is_new) return found;
  segment_ = log().segments().back().sequence;
  Measure(/*pruned=*/false, output);

  if (std::exchange(killed_, false)) output.Note(Event::kKillSurvived);
  if (log().torn_bytes() != 0) output.Note(Event::kTailCut);
  const raft::Index newest =
      left->snapshots.empty() ? 0 : left->snapshots.front().index;
  if (newest > (*this->storage().Snapshot())->index) {
    output.Note(Event::kOlderSnapshotServed);
  }
  return found;
}

void FileDisk::Fail(uint64_t number) {
  faulted_ = true;
  files_.SetFault({.nth = 1 + number / kFailing.size(),
                   .of = kFailing[number % kFailing.size()]});
}

void FileDisk::Fill(uint64_t bytes) {
  const uint64_t used = files_.used();
  files_.SetSpace(used + std::min(bytes, ~used));
}

void FileDisk::AddTo(raft::Fingerprint& fingerprint) const {
  files_.AddTo(fingerprint);
  files_.AddFaultTo(fingerprint);
  fingerprint.Add((killed_ ? 2 : 0) | (view_ ? 1 : 0));
  if (whole_) whole_->AddTo(fingerprint);
  if (slow_reads_) fingerprint.Add(requested_.size() << 32 | returning_.size());
  if (!view_) return;
  appender_->writer().AddTo(fingerprint);
  fingerprint.Add(view_->FirstIndex());
  fingerprint.Add(view_->LastIndex());
  if (threads_) view_->AddMemoryTo(fingerprint);
}

}  // namespace harness

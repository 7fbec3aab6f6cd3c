#include "harness/world/disk/disk.h"

#include <utility>

#include "harness/world/disk/file_disk.h"

namespace harness {

Disk::Disk(const Setup& setup, raft::NodeId id,
           const raft::MemoryStorage& initial)
    : atomic_(setup.drive == static_cast<uint64_t>(Drive::kAtomic)),
      slow_reads_(setup.slow_reads != 0),
      abstract_(initial, atomic_) {
  if (setup.drive != static_cast<uint64_t>(Drive::kDisk)) return;
  files_ = std::make_unique<FileDisk>(id, setup);
}

Disk::Disk(const Disk& other)
    : atomic_(other.atomic_),
      slow_reads_(other.slow_reads_),
      fails_next_(other.fails_next_),
      abstract_(other.abstract_) {
  if (other.files_) files_ = std::make_unique<FileDisk>(*other.files_);
  if (other.slow_) slow_.emplace(*other.slow_, storage());
}

Disk::~Disk() = default;

const raft::Storage& Disk::FileStorage() const { return files_->storage(); }

raft::Result<bool> Disk::TurnFiles(raft::Index applied) {
  return files_->Turn(applied);
}

void Disk::TickFiles() { files_->Tick(); }

bool Disk::FilesAreFailing() const { return files_->failing(); }

uint64_t Disk::failures() const {
  return files_ == nullptr ? ends() : FileDisk::kFailures;
}

size_t Disk::unsure() const { return files_ == nullptr ? 0 : files_->unsure(); }

void Disk::WrapStorage() {
  if (slow_reads_) slow_.emplace(storage());
}

uint64_t Disk::ends() const {
  return files_ == nullptr ? abstract_.unsynced() + 1 : files_->ends();
}

raft::Result<void> Disk::Write(const raft::SnapshotPtr& snapshot,
                               std::span<const raft::Entry> entries,
                               const raft::HardState* hard_state, bool waits,
                               Output& output) {
  if (std::exchange(fails_next_, false)) {
    return raft::Fail(raft::ErrorCode::kIo, "simulated disk failure");
  }
  if (files_ != nullptr) {
    auto written =
        files_->Write(snapshot, entries, hard_state, waits, output);
    if (!written) return written;
  }
  // One sync is for all that was written to files.
  abstract_.Write(snapshot, entries, hard_state, waits && files_ == nullptr);
  return {};
}

raft::Result<void> Disk::Sync(Output& output) {
  if (files_ == nullptr) {
    abstract_.SyncOldest();
    return {};
  }
  const raft::Result<bool> synced = files_->Sync(output);
  if (!synced) return std::unexpected(synced.error());
  if (*synced) abstract_.SyncAll();
  return {};
}

void Disk::Compact(raft::Index index, uint64_t keep,
                   const raft::ConfState& conf_state, const raft::Payload& data,
                   Output& output) {
  if (files_ != nullptr) {
    // Where it fails the log is as it was, or the next write fails, too.
    if (!files_->Compact(index, keep, conf_state, data, output)) return;
    abstract_.SyncAll();
  }
  abstract_.Compact(index, keep, conf_state, data);
}

void Disk::Crash(uint64_t keep, Output& output) {
  fails_next_ = false;
  slow_.reset();
  if (files_ == nullptr) {
    if (keep < abstract_.unsynced())
      output.Note(invariants::Event::kUnsyncedLost);
    abstract_.Crash(keep);
    return;
  }
  const bool loses =
      abstract_.unsynced() != 0 &&
      (files_->Loses(keep) || files_->holds_back());
  if (loses) output.Note(invariants::Event::kUnsyncedLost);
  files_->CutPower(keep);
  abstract_.Crash(0);
}

void Disk::Stop() {
  slow_.reset();
  if (files_ != nullptr) files_->Kill();
  abstract_.Crash(0);
}

bool Disk::Kill() {
  if (files_ == nullptr) return false;
  Stop();
  return true;
}

bool Disk::Open(Output& output, std::optional<uint64_t> fails) {
  if (files_ == nullptr) {
    abstract_.Repair();
    WrapStorage();
    return true;
  }
  auto found = files_->Open(abstract_.storage(), fails, output);
  if (!found) {
    output.halted = true;
    output.Note(invariants::Event::kDiskFailed);
    return false;
  }
  Load(std::move(*found));
  WrapStorage();
  return true;
}

bool Disk::FailLater(uint64_t number) {
  if (!CanFailLater()) return false;
  if (files_ == nullptr) {
    fails_next_ = true;
  } else {
    files_->Fail(number);
  }
  return true;
}

bool Disk::Fill(uint64_t bytes) {
  if (!CanFill()) return false;
  files_->Fill(bytes);
  return true;
}

void Disk::AddTo(raft::Fingerprint& fingerprint) const {
  abstract_.AddTo(fingerprint);
  if (slow_) slow_->AddTo(fingerprint);
  if (files_ != nullptr) files_->AddTo(fingerprint);
}

}  // namespace harness

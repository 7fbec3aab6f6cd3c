// Disk: what a replica keeps its log on: the abstract disk that says what a
// disk may do, or the library's own storage beside it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "harness/world/disk/sim_disk.h"
#include "harness/world/disk/slow_snapshots.h"
#include "harness/world/output.h"
#include "harness/world/setup.h"
#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace harness {

class FileDisk;  // Its header is slow to compile, and few files need it.

// A value, and one concept for both. What counts as durable is always what the
// abstract disk says: with the drive `disk`, what the library's storage was
// asked to sync, whatever it made of that.
class Disk {
 public:
  // Of node `id`, with what `initial` holds.
  Disk(const Setup& setup, raft::NodeId id, const raft::MemoryStorage& initial);
  Disk(const Disk& other);
  Disk& operator=(const Disk&) = delete;
  ~Disk();

  // What the node reads. It stays where it is until Open.
  const raft::Storage& storage() const {
    return files_ == nullptr ? abstract_.storage() : FileStorage();
  }
  // The same, with the delays of Setup::slow_reads.
  const raft::Storage& node_storage() const {
    return slow_ ? *slow_ : storage();
  }
  // The same for those who only look, whether or not it is in memory there.
  const raft::MemoryStorage& seen() const { return abstract_.storage(); }
  // What a crash that loses all it can would leave.
  const raft::MemoryStorage& durable() const { return abstract_.durable(); }
  // See SimDisk.
  raft::Index durable_index() const { return abstract_.durable_index(); }
  std::optional<raft::Term> durable_term() const {
    return abstract_.durable_term();
  }
  // True with the drive `disk`.
  bool on_files() const { return files_ != nullptr; }
  // How many operations were issued and not synced.
  size_t unsynced() const { return abstract_.unsynced(); }
  // Which numbers Crash tells apart: [0, ends()).
  uint64_t ends() const;
  // The same of FailLater, or of Crash where there is no such thing.
  uint64_t failures() const;
  // With the drive `disk`, how many things a crash may lose (see FileDisk).
  size_t unsure() const;

  // See raft::Effects::Write.
  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* hard_state, bool waits,
                           Output& output);
  // The oldest write that waits is durable, with all before it. REQUIRES: there
  // is one.
  raft::Result<void> Sync(Output& output);
  // To be called after each thing that the node has done, with what it has
  // applied. Returns true if a background read has ended. After a failure the
  // process is to end.
  raft::Result<bool> Turn(raft::Index applied) {
    const bool has_snapshot = slow_ && slow_->EndAction();
    if (files_ == nullptr) return has_snapshot;
    raft::Result<bool> has_entries = TurnFiles(applied);
    if (!has_entries) return has_entries;
    return *has_entries || has_snapshot;
  }
  // Time passes on the node, which matters only with Setup::slow_reads.
  void Tick() {
    if (!slow_) return;
    slow_->Tick();
    if (files_ != nullptr) TickFiles();
  }
  // Makes a snapshot and forgets the log before it but for `keep` entries, if
  // that can be done.
  void Compact(raft::Index index, uint64_t keep,
               const raft::ConfState& conf_state, const raft::Payload& data,
               Output& output);

  // The power is cut. Of what was not synced 0 keeps nothing, and the larger a
  // number the more (abstract: so many operations; files: see FileDisk).
  void Crash(uint64_t keep, Output& output);
  // The process ends by itself, after a failure.
  void Stop();
  // It is killed. False if that is nothing of its own: with the abstract disk a
  // crash that keeps all is the same.
  bool Kill();
  // Makes it one that a node can start from. With the drive `disk` a call on its
  // files fails if `fails` says which (see FileDisk::Open); false if that ends
  // the process. Panics if the storage refuses.
  bool Open(Output& output, std::optional<uint64_t> fails = std::nullopt);

  // Takes what a storage outside of this class has found, as durable.
  void Load(raft::MemoryStorage found) {
    abstract_ = SimDisk(std::move(found), /*write_through=*/false);
  }

  // Lets something fail later on: of the abstract disk the next write, where
  // each is one of its own; of files see FileDisk. False if there is no such
  // thing, or if something is to fail already.
  bool FailLater(uint64_t number);
  bool CanFailLater() const {
    return !failing() && (files_ != nullptr || atomic_);
  }
  // Leaves so many bytes of space. False as above, and on the abstract disk.
  bool Fill(uint64_t bytes);
  bool CanFill() const { return on_files() && !failing(); }
  bool failing() const {
    return fails_next_ || (files_ != nullptr && FilesAreFailing());
  }

  void AddTo(raft::Fingerprint& fingerprint) const;
  // See SimDisk.
  void AddOperations(raft::Fingerprint& fingerprint) const {
    abstract_.AddOperations(fingerprint);
  }

 private:
  void WrapStorage();
  // REQUIRES: on_files().
  const raft::Storage& FileStorage() const;
  raft::Result<bool> TurnFiles(raft::Index applied);
  void TickFiles();
  bool FilesAreFailing() const;

  bool atomic_;
  bool slow_reads_;
  bool fails_next_ = false;  // The next write is refused.
  SimDisk abstract_;
  std::unique_ptr<FileDisk> files_;  // Null but with the drive `disk`.
  std::optional<SlowSnapshots> slow_;  // With slow reads, while it is open.
};

}  // namespace harness

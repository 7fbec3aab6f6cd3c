// FileDisk: the library's own storage, on files that a power cut may tear.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "harness/world/disk/sim_file_system.h"
#include "harness/world/output.h"
#include "harness/world/setup.h"
#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_appender.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/disk_storage/disk_view.h"
#include "raft/durable/wal/read_entries.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace harness {

// A value. It does with the two halves of a storage what the threads of a node
// do (raft/cluster/node/disk_log.h), step by step. Segments are small, so that a
// short run cuts and compacts them, and nodes differ in what they may differ in:
// how long segments are, whether they have their length from the beginning, how
// many snapshots are kept, whether the log was etcd's before. What it reaches it
// notes in the output that it is handed.
class FileDisk {
 public:
  // That of node `id`, without any file. With `threads` few entries stay in
  // memory, others are read back while the node goes on, and every other node
  // writes nothing before the sync.
  FileDisk(raft::NodeId id, const Setup& setup);
  FileDisk(const FileDisk& other);
  FileDisk& operator=(const FileDisk&) = delete;

  // What the node reads. REQUIRES: a process has it open.
  const raft::Storage& storage() const {
    if (whole_) return *whole_;
    return *view_;
  }

  // As raft::Effects::Write and DiskAppender. After a failure the process is to
  // end.
  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* hard_state, bool waits,
                           Output& output);
  // True if that has made all durable that was written; false if nobody waited
  // for it.
  raft::Result<bool> Sync(Output& output);
  // The node has done something, and applied all up to `applied`: what it had
  // asked for in vain comes now, or next time. Returns true if any has come.
  // After a failure the process is to end.
  raft::Result<bool> Turn(raft::Index applied);
  // With Setup::slow_reads, entries are read back at the first tick after they
  // were asked for, and reach the node at the second.
  void Tick();
  raft::Result<void> Compact(raft::Index index, uint64_t keep,
                             const raft::ConfState& conf_state,
                             const raft::Payload& data, Output& output);

  // The process ends: all that was written is there, synced or not.
  void Kill();
  // The power is cut. 0: nothing is left that may be lost; ends() and more: all
  // is left; each number between leaves something else, here and there. From
  // kInOrder on, the first `keep` - kInOrder of the unsure() things are left.
  static constexpr uint64_t kInOrder = 100;
  void CutPower(uint64_t keep);
  // At most 32.
  uint64_t ends() const;
  // How many names, lengths and sectors may be lost: file by file, each from
  // its beginning on.
  size_t unsure() const { return files_.CrashChoices().size(); }
  // False if such a cut leaves all.
  bool Loses(uint64_t keep) const {
    return keep < kInOrder ? keep + 1 < ends() : keep - kInOrder < unsure();
  }
  // A process opens it; returns what it finds, all of which is durable. The
  // first one makes the files, with what `initial` holds. With `fails` a call
  // fails meanwhile, that of Fail(*fails), and nothing is returned if that ends
  // the process. Panics if the storage refuses for any other reason.
  std::optional<raft::MemoryStorage> Open(const raft::MemoryStorage& initial,
                                          std::optional<uint64_t> fails,
                                          Output& output);

  // Lets a call of the process fail: the next one, or, by the number, a later
  // one or one of a kind.
  static constexpr uint64_t kFailures = 32;  // So many numbers suffice.
  // The kinds of call. A number counts them first, and then the calls to skip.
  static constexpr auto kFailingNames = std::to_array<std::string_view>(
      {"any", "fsync", "write", "sync_directory", "rename", "truncate", "open",
       "remove"});
  void Fail(uint64_t number);
  // Leaves so many bytes of space until the process has ended.
  void Fill(uint64_t bytes);
  // True if something was written for the node, and not to any file.
  bool holds_back() const { return appender_ && !appender_->empty(); }
  // True if either may still strike, or has, and the process will hear of it with
  // its next write.
  bool failing() const {
    return files_.has_fault() || files_.space() || HasFailedRead() ||
           (appender_ && appender_->writer().failure()) ||
           (whole_ && failed_compactions_ > 0);
  }

  void AddTo(raft::Fingerprint& fingerprint) const;

 private:
  raft::durable::DiskOptions Options(bool marks = true) const;
  // Some nodes begin with a log as etcd writes them, without marks.
  bool WasOfEtcd() const { return id_ % 4 == 3; }
  void Take(raft::durable::DiskStorage storage);
  bool HasFailedRead() const;  // Of which the node has not heard yet.
  const raft::wal::Log& log() const;
  raft::Result<void> Snapshot(raft::Index index, uint64_t keep,
                              const raft::ConfState& conf_state,
                              const raft::Payload& data, Output& output);
  // Counts the files. `pruned`: the storage has just removed its old ones.
  void Measure(bool pruned, Output& output) const;
  // Notes what a call has led to.
  raft::Result<void> Noted(raft::Result<void> done, Output& output);
  // The same of what the append thread answers.
  raft::Result<void> Heard(const raft::durable::DiskAnswer& answer,
                           Output& output);

  // What the reader thread has read, and the node has not heard of.
  struct Read {
    raft::wal::EntriesToRead wanted;
    raft::Result<raft::EntryList> entries;
  };

  raft::NodeId id_;
  bool threads_;
  bool slow_reads_;
  bool direct_;
  bool synced_file_;
  SimFileSystem files_;
  // Both are absent while it is not open.
  std::optional<raft::durable::DiskView> view_;
  std::optional<raft::durable::DiskAppender> appender_;
  std::optional<raft::durable::DiskStorage> whole_;  // Instead, if `direct_`.
  std::vector<Read> read_;
  // With slow reads, the two stages before `read_`.
  std::vector<raft::wal::EntriesToRead> requested_;
  std::vector<Read> returning_;
  // Since it was opened. Each may have left a snapshot file that no log
  // records.
  uint64_t failed_compactions_ = 0;
  bool faulted_ = false;  // Fail was called for this process.
  uint64_t segment_ = 0;                               // The last one's number.
  bool is_new_ = true;   // There are no files yet.
  bool killed_ = false;  // And the power stayed on.
};

}  // namespace harness

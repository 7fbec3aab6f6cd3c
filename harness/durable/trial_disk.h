// A storage on a simulated file system, for tests that do one thing to it after
// the other and then look at what is there.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/world/disk/sim_file_system.h"
#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/types.h"

namespace harness {

// Copies are independent. Between a crash or a stop and the next start there is
// no storage.
class TrialDisk {
 public:
  // Segments of 4096 bytes; the two newest snapshots are kept.
  static raft::durable::DiskOptions Options();

  explicit TrialDisk(const raft::durable::DiskOptions& options = Options());
  // What a crash has left.
  TrialDisk(const raft::durable::DiskOptions& options,
            const SimFileSystem& files)
      : options_(options), files_(files) {}
  TrialDisk(const TrialDisk& other);
  TrialDisk& operator=(const TrialDisk&) = delete;

  raft::durable::DiskOptions& options() { return options_; }
  SimFileSystem& files() { return files_; }
  const SimFileSystem& files() const { return files_; }
  raft::durable::DiskStorage& storage() { return *storage_; }

  // Each entry has its own bytes, by index and term.
  static raft::Entry EntryAt(raft::Index index, raft::Term term,
                             size_t size = 100);
  static raft::SnapshotPtr SnapshotAt(raft::Index index, raft::Term term);

  // Writes the entries of [first, last], with a state that commits no more than
  // before.
  raft::Result<void> Write(raft::Index first, raft::Index last, raft::Term term,
                           size_t size = 100);
  // The same one by one, each synced.
  raft::Result<void> Save(raft::Index first, raft::Index last, raft::Term term,
                          size_t size = 100);
  // Installs a snapshot that has arrived, with the state that it brings.
  raft::Result<void> Install(raft::Index index, raft::Term term);
  // Writes a state that commits the entries up to `index`.
  raft::Result<void> Commit(raft::Index index);
  // Makes a snapshot of the state machine, and compacts the log; commits what
  // is not committed yet.
  raft::Result<void> Compact(raft::Index index);

  // An orderly stop.
  void Stop();
  // The process is killed.
  void Kill();
  // Why the storage does not open; empty if it does.
  std::string Start();
  std::vector<std::string>& warnings() { return warnings_; }

  // The terms of the entries that it shows, from its first index on.
  std::vector<raft::Term> Terms() const;
  // True if all that it shows is what Write and Compact have written.
  bool ShowsWhatWasWritten() const;

  // The segments' paths, by sequence.
  std::vector<std::string> Segments();
  // Puts `bytes` in the place of a file, durably.
  void SetBytes(const std::string& path, const std::string& bytes);

 private:
  raft::durable::DiskOptions options_;
  SimFileSystem files_;
  std::optional<raft::durable::DiskStorage> storage_;
  std::vector<std::string> warnings_;
};

using DiskAction = std::function<raft::Result<void>(TrialDisk&)>;

// Does `action` to copies of `disk`, once with a crash at each of its calls on
// the file system and then without; and hands each state that a power cut may
// leave then to `each`, not started. `done`: the action had succeeded.
void ForEachCrashOf(
    const TrialDisk& disk, const DiskAction& action,
    const std::function<void(TrialDisk& left, bool done)>& each);

}  // namespace harness

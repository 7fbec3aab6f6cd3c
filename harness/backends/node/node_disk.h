// NodeDisk: the disk of one simulated raft::Node, and the effects of its
// faults.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/node/disk_faults.h"
#include "harness/backends/node/sim_executor.h"
#include "harness/world/disk/sim_file_system.h"
#include "invariants/milestones.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/types.h"

namespace harness::node_sim {

inline constexpr std::string_view kLogDirectory = "log";
inline constexpr std::string_view kSnapshotDirectory = "snapshots";

// Those of a workload's own state machine and log.
inline constexpr std::string_view kStateDirectory = "state";
inline constexpr std::string_view kOwnLogDirectory = "own-log";

enum class FileOwner : uint8_t { kDiskLog, kOwnLog, kState };

// What the faults have done since the process started.
struct DiskDamage {
  bool power_is_off = false;  // Every operation fails and changes nothing.
  bool may_stop = false;      // An operation failed, other than for a snapshot.
  bool must_stop = false;     // A write or fsync of the log failed.
  bool full = false;          // An operation found no free space.
  bool own_log = false;       // An operation of FileOwner::kOwnLog failed.
  bool state = false;         // One of FileOwner::kState did.
  uint64_t failed_operations = 0;
  // Injected errors that a DiskLog may not ignore: the number of those of the
  // snapshot worker, and the text of another one.
  uint64_t snapshot_errors = 0;
  std::string fatal_error = {};

  bool any() const { return failed_operations > 0 || power_is_off; }
};

// Outlives the file systems that it hands out.
class NodeDisk {
 public:
  // The last name of each file, without its directory.
  using OpenFiles = std::map<raft::durable::FileHandle, std::string>;

  // Power cuts with a higher number keep everything.
  static constexpr uint64_t kPowerCuts = 8;

  NodeDisk() = default;
  explicit NodeDisk(SimFileSystem files) : files_(std::move(files)) {}

  // Returns a view for one thread of the process that runs on `executor`.
  std::unique_ptr<raft::durable::FileSystem> Mount(const SimExecutor& executor);
  // The same for a workload's files, which are not among `open_files`.
  std::unique_ptr<raft::durable::FileSystem> Mount(FileOwner owner);
  // Creates a directory durably, unless it exists. No fault strikes.
  void EnsureDirectory(std::string_view directory);
  // Gives `directory` a device of its own, so that no file can be linked out of
  // it. The devices share their free space.
  void MountVolumeAt(std::string directory) { volume_ = std::move(directory); }
  // Renames a directory durably, to a name that nothing uses.
  void MoveAway(std::string_view directory);

  // Faults strike a state machine only between these two calls, because its
  // other functions cannot return an error. With `records`, ShieldState returns
  // a Backup from before each operation that changed the disk.
  void ExposeState(bool records) {
    state_exposed_ = true;
    records_ = records;
  }
  std::vector<SimFileSystem> ShieldState() {
    state_exposed_ = records_ = false;
    return std::exchange(images_, {});
  }

  DiskFaults& faults() { return faults_; }
  const DiskFaults& faults() const { return faults_; }
  // Leaves `bytes` of free space.
  void Fill(uint64_t bytes);
  // See WorkloadHost::LacksSpace.
  bool LacksSpace(uint64_t reserve_bytes) const;
  void KeepLimitAtRestarts(bool keeps) { keeps_limit_ = keeps; }
  // A failed write stores this much, which tears a record.
  void SetShortWrite(uint64_t bytes) { short_write_bytes_ = bytes; }
  uint64_t used() const { return files_.used(); }
  void Free() { files_.SetSpace(std::nullopt); }
  bool is_limited() const { return files_.space().has_value(); }
  // These make reads of one file fail until Heal, and return false if there is
  // no such file. The snapshot is the newest; `one_byte` is in its middle.
  bool BreakSnapshot(bool one_byte);
  bool RotSnapshot(uint64_t choice);
  // Reads and its removal do not find it until it is replaced, or a restart.
  bool HideSnapshot();
  bool BreakSegment(uint64_t choice);
  // Removes the faults and the limit on space.
  void Heal();
  // Makes all operations fail until EndProcess.
  void Disconnect() { damage_.power_is_off = true; }
  // Closes all files and heals the disk, unless it is to stay full. Unsynced
  // writes stay visible.
  void EndProcess();
  // Loses all unsynced writes (0), none (1), or a subset that `choice` selects.
  // Returns true if a write was lost. REQUIRES: no process runs.
  bool CutPower(uint64_t choice);

  const DiskDamage& damage() const { return damage_; }
  // Returns and forgets a sentence about the last fault that took effect.
  std::string TakeNote() { return std::exchange(note_, {}); }
  // Returns and forgets the unreadable file that the read worker has last met.
  std::string TakeFailedRead() { return std::exchange(failed_read_, {}); }
  const OpenFiles& open_files() const { return open_files_; }
  // Counts the files that were created, renamed or removed.
  uint64_t name_changes() const { return name_changes_; }
  // How many tasks the append worker had begun at its last fsync of a file.
  uint64_t synced_tasks() const { return synced_tasks_; }
  // Returns the goals that file operations have reached since the last call.
  std::vector<invariants::Milestone> TakeGoals() {
    return std::exchange(goals_, {});
  }
  // The same for the paths of the files that were removed.
  std::vector<std::string> TakeRemoved() { return std::exchange(removed_, {}); }
  // The index of the newest snapshot file; 0 if there is none.
  raft::Index NewestSnapshot();
  // The names in `directory`, sorted; none if it is missing.
  std::vector<std::string> List(std::string_view directory);
  // Returns a copy of the files as they are visible.
  SimFileSystem Backup() const;
  // REQUIRES: no file is open.
  void Replace(SimFileSystem files) { files_ = std::move(files); }

 private:
  class View;

  bool IsOnOwnVolume(std::string_view path) const {
    return !volume_.empty() && path.starts_with(volume_);
  }
  std::string NewestSnapshotName();
  bool Strikes(FileCall call, FileKind file, std::optional<WorkerId> worker);
  void DemandEffect(FileCall call, std::string_view file,
                    std::optional<WorkerId> worker, const raft::Error& error);

  SimFileSystem files_;
  DiskFaults faults_;
  DiskDamage damage_;
  std::string volume_;
  bool state_exposed_ = false;
  bool records_ = false;
  bool keeps_limit_ = false;
  uint64_t short_write_bytes_ = 7;
  std::string hidden_;  // The path of HideSnapshot.
  std::vector<SimFileSystem> images_;
  std::string note_;
  std::string failed_read_;
  OpenFiles open_files_;
  uint64_t name_changes_ = 0;
  uint64_t synced_tasks_ = 0;
  std::vector<invariants::Milestone> goals_;
  std::vector<std::string> removed_;
};

}  // namespace harness::node_sim

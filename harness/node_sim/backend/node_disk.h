// NodeDisk: the disk of one simulated raft::Node, and its faults.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/node_sim/backend/sim_executor.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/types.h"

namespace harness::node_sim {

inline constexpr std::string_view kLogDirectory = "log";
inline constexpr std::string_view kSnapshotDirectory = "snapshots";

// A fault that waits for a file operation.
struct DiskFault {
  enum class Kind : uint8_t {
    kError,          // Of any operation.
    kSyncError,      // Of an fsync.
    kSnapshotError,  // Of an operation of the snapshot worker.
    kPowerCut,       // Before an operation that changes the disk.
  };
  Kind kind = Kind::kError;
  uint64_t nth = 1;  // Among those operations; 1 is the next one.
};

// What the faults have done since the process started.
struct DiskDamage {
  bool power_is_off = false;  // Every operation fails and changes nothing.
  bool may_stop = false;      // An operation failed, other than for a snapshot.
  bool must_stop = false;     // A write or fsync of the log failed.
  bool full = false;          // An operation found no free space.
  bool any = false;
};

// Outlives the file systems that it hands out.
class NodeDisk {
 public:
  // Power cuts with a higher number keep everything.
  static constexpr uint64_t kPowerCuts = 8;

  NodeDisk() = default;
  explicit NodeDisk(SimFileSystem files) : files_(std::move(files)) {}

  // Returns a view for one thread of the process that runs on `executor`.
  std::unique_ptr<raft::durable::FileSystem> Mount(const SimExecutor& executor);

  void Arm(const DiskFault& fault) { fault_ = fault; }
  void Disarm() { fault_.reset(); }
  // Leaves `bytes` of free space.
  void Fill(uint64_t bytes);
  // Removes the fault and the limit on space.
  void Heal();
  // Makes all operations fail until EndProcess.
  void Disconnect() { damage_.power_is_off = true; }
  // Closes all files and heals the disk. Unsynced writes stay visible.
  void EndProcess();
  // Loses all unsynced writes (0), none (1), or a subset that `choice` selects.
  // Returns true if a write was lost. REQUIRES: no process runs.
  bool CutPower(uint64_t choice);

  const DiskDamage& damage() const { return damage_; }
  // Returns and forgets a sentence about the last fault that took effect.
  std::string TakeNote() { return std::exchange(note_, {}); }
  size_t open_files() const { return open_files_; }
  // Counts the files that were created, renamed or removed.
  uint64_t name_changes() const { return name_changes_; }
  // Returns how many segments the log has added since the last call.
  uint64_t TakeSegmentCuts() { return std::exchange(segment_cuts_, 0); }
  // The index of the newest snapshot file; 0 if there is none.
  raft::Index NewestSnapshot();
  // The names in `directory`, sorted; none if it is missing.
  std::vector<std::string> List(std::string_view directory);
  // Returns a copy of the files as they are visible.
  SimFileSystem Backup() const;

 private:
  class View;

  bool Strikes(FileCall call, std::optional<WorkerId> worker);

  SimFileSystem files_;
  std::optional<DiskFault> fault_;
  DiskDamage damage_;
  std::string note_;
  size_t open_files_ = 0;
  uint64_t name_changes_ = 0;
  uint64_t segment_cuts_ = 0;
};

}  // namespace harness::node_sim

// DiskFaults: the faults that await the file operations of one simulated node.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "harness/backends/node/sim_executor.h"
#include "harness/backends/node/site_faults.h"
#include "harness/world/disk/sim_file_system.h"

namespace harness::node_sim {

// As in `SyncData`.
std::string_view FileCallName(FileCall call);
bool IsSync(FileCall call);
bool ChangesDisk(FileCall call);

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

// Files are named without their directory.
class DiskFaults {
 public:
  enum class Strike : uint8_t { kNone, kError, kPowerCut };

  void Arm(const DiskFault& fault) { fault_ = fault; }
  void Disarm() { fault_.reset(); }
  bool is_armed() const { return fault_.has_value(); }
  // Makes the `nth` such call from now fail, also in a later process.
  void Aim(FileCall call, uint64_t nth) { aim_ = {.nth = nth, .of = call}; }
  void ClearAim() { aim_.reset(); }
  bool is_aimed() const { return aim_.has_value(); }
  // Counts one operation, and removes the fault that strikes it.
  Strike Count(FileCall call, std::optional<WorkerId> worker);

  SiteFaults& sites() { return sites_; }
  const SiteFaults& sites() const { return sites_; }

  // Makes the reads of `byte` fail, or without it all reads of the file.
  void Break(const std::string& file, std::optional<uint64_t> byte) {
    unreadable_[file] = byte;
  }
  void MakeReadable() { unreadable_.clear(); }
  bool has_unreadable_file() const { return !unreadable_.empty(); }
  bool IsUnreadable(const std::string& file, uint64_t offset,
                    uint64_t bytes) const;

  // One file at a time has a flipped bit.
  void Rot(std::string file, uint64_t byte) { rot_ = {std::move(file), byte}; }
  void ClearRot() { rot_.reset(); }
  bool has_rot() const { return rot_.has_value(); }
  bool HasRotIn(std::string_view file) const {
    return rot_ && rot_->file == file;
  }
  // Returns true if it has flipped the bit in `bytes`, which were read at
  // `offset`.
  bool ApplyRot(std::string_view file, uint64_t offset,
                std::span<char> bytes) const;

 private:
  struct FlippedBit {
    std::string file;
    uint64_t offset = 0;
  };

  std::optional<DiskFault> fault_;
  std::optional<FileFault> aim_;
  SiteFaults sites_;
  std::map<std::string, std::optional<uint64_t>> unreadable_;
  std::optional<FlippedBit> rot_;
};

}  // namespace harness::node_sim

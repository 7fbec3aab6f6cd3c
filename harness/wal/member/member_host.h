// MemberHost: the disk of one member, with its faults and a record of all that
// has happened.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/sim_executor.h"
#include "harness/world/disk/sim_file_system.h"
#include "harness/world/random.h"
#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/paths.h"

namespace harness::member {

// The contents of files, by their paths.
using Listing = std::map<std::string, std::string>;

// The directory that holds a member's log and snapshots.
inline std::string HomeOf(const raft::durable::DiskOptions& disk) {
  return raft::durable::ParentOf(disk.log_directory);
}

template <typename T>
std::string_view TextOf(const raft::Result<T>& result) {
  return result ? "ok" : result.error().Text();
}

class MemberHost {
 public:
  // Each step of an input replaces it, so that steps can be removed.
  Random& random() { return random_; }
  // Returns a number that it has not returned before.
  uint64_t NewNumber() { return ++number_; }

  template <typename... Args>
  void Note(fmt::format_string<Args...> format, Args&&... args) {
    history_ += "\n    " + fmt::format(format, std::forward<Args>(args)...);
  }
  const std::string& history() const { return history_; }

  node_sim::NodeDisk& disk() { return disk_; }
  // For a program other than a node.
  std::unique_ptr<raft::durable::FileSystem> Mount() {
    return disk_.Mount(executor_);
  }

  // Returns `disk` in a new directory, in which the log may have a volume.
  raft::durable::DiskOptions NewHome(raft::durable::DiskOptions disk);
  // Changes files durably and without a fault. REQUIRES: no program runs.
  template <typename Edit>
  void EditFiles(const Edit& edit) {
    SimFileSystem files = disk_.Backup();
    edit(files);
    files.Crash(files.SeenChoices());
    disk_.Replace(std::move(files));
    ApplyCapacity();
  }
  // All files below `directory`, except a reserve.
  Listing List(const std::string& directory) const;
  // Nothing if there is no such file.
  std::optional<uint64_t> SizeOf(const std::string& path) const;

  // An error or a power cut awaits a file operation of this or the next
  // program. `parameter` selects it.
  void Arm(uint8_t parameter);
  bool is_armed() const { return is_armed_; }
  // Leaves so many bytes free, also for later programs. Nothing: no limit.
  void Fill(std::optional<uint64_t> bytes);
  bool is_limited() const { return capacity_.has_value(); }
  uint64_t capacity() const { return capacity_.value_or(0); }
  uint64_t used() const { return disk_.used(); }

  // True if a file operation of the running program has failed.
  bool HasFailed() const { return disk_.damage().any(); }
  // True if one of those failures was not for a lack of space.
  bool HasInjected() const {
    return is_armed_ && !disk_.faults().is_armed() &&
           !disk_.faults().is_aimed();
  }
  // The running program has ended.
  void EndProgram(bool cuts_power);

 private:
  void ApplyCapacity();

  Random random_{0};
  uint64_t number_ = 0;
  std::string history_;
  node_sim::NodeDisk disk_;
  const node_sim::SimExecutor executor_{0};
  std::optional<uint64_t> capacity_;
  bool is_armed_ = false;
};

}  // namespace harness::member

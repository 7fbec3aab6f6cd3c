// FolderRecorder: copies a real folder after file operations in it, so that
// each copy is what a process that was killed there would leave.
//
// inotify signals this thread as each write, rename, creation or removal
// returns. It does not see writes through a memory mapping.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "harness/backends/node/folder_dump.h"

namespace harness::node_sim {

// A thread has at most one at a time. Errors of the system are exceptions.
class FolderRecorder {
 public:
  explicit FolderRecorder(const std::string& folder);
  ~FolderRecorder();
  FolderRecorder(const FolderRecorder&) = delete;
  FolderRecorder& operator=(const FolderRecorder&) = delete;

  // Stops recording, and returns the number of copies. Of many operations, it
  // has only a sample.
  size_t Finish();
  // After which file operation a copy was made, from 1.
  uint64_t OperationOf(size_t copy) const { return copies_.at(copy).operation; }
  // Nothing if other threads kept changing the folder.
  std::optional<FolderImage> ImageOf(size_t copy) const;

 private:
  struct Copy {
    uint64_t operation = 0;
    size_t begin = 0;
    std::optional<size_t> end;
  };
  static constexpr size_t kDenseCopies = 256;

  static void OnSignal(int signal);
  void CountOperation();

  // The signal handler writes these.
  FolderDump dump_;
  std::array<Copy, kDenseCopies + 64> copies_ = {};
  std::atomic<size_t> count_ = 0;
  uint64_t operations_ = 0;
  int error_ = 0;
};

}  // namespace harness::node_sim

// FolderRecorder: copies a real folder after file operations in it, so that
// each copy is what a process that was killed there would leave.
//
// inotify signals this thread as each write, rename, creation or removal
// returns. It does not see writes through a memory mapping.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace harness::node_sim {

struct FolderCopy {
  uint64_t operation = 0;  // From 1.
  std::string path;
};

// A thread has at most one at a time. Errors of the system are exceptions.
class FolderRecorder {
 public:
  // `copies` is an empty folder outside `folder`.
  FolderRecorder(const std::string& folder, std::string copies);
  ~FolderRecorder();
  FolderRecorder(const FolderRecorder&) = delete;
  FolderRecorder& operator=(const FolderRecorder&) = delete;

  // Stops recording. Of many operations, it has only a sample.
  std::vector<FolderCopy> Finish();

 private:
  static void OnSignal(int signal);
  void Watch(const std::string& folder);
  void Stop();

  const std::string folder_;
  const std::string copies_;
  std::vector<int> watches_;
  // The signal handler writes these.
  volatile uint64_t operations_ = 0;
  volatile int error_ = 0;
};

}  // namespace harness::node_sim

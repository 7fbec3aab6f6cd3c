// LogOutput: writes log lines without waiting for their reader.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

namespace kv {

// Lines for a pipe, a socket or a terminal go through a bounded queue and a
// thread, because the reader may stall. A regular file is written directly, so
// that its lines survive a kill. Thread-safe. REQUIRES: SIGPIPE is ignored.
class LogOutput {
 public:
  // Lines are dropped while this many bytes wait.
  static constexpr size_t kQueuedBytesMax = size_t{1} << 20U;

  // `descriptor` stays open for the rest of the process.
  explicit LogOutput(int descriptor);
  // Waits a second at most for the queued lines.
  ~LogOutput();
  LogOutput(const LogOutput&) = delete;
  LogOutput& operator=(const LogOutput&) = delete;

  // `line` ends with a newline.
  void Write(std::string line);
  // True if the queue would take a line, and the last write has succeeded.
  [[nodiscard]] bool HasRoom() const;
  // The number of lines that did not fit the queue, or whose write failed.
  [[nodiscard]] uint64_t Dropped() const;

 private:
  class Queue;
  // Shared with the thread, which a stalled reader may keep until the exit.
  std::shared_ptr<Queue> queue_;
  bool is_direct_ = false;
};

}  // namespace kv

// Process: a running adapter, with its pipes and its scratch directory.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/error.h"

namespace harness::subject {

// Used by one thread. The adapter, its descendants and the directory are gone
// when the destructor returns, or soon after the harness dies (supervisor.h).
class Process {
 public:
  enum class Outcome : uint8_t {
    kLine,  // line() is the reply. After any other, the process is unusable.
    kEnded,
    kTimedOut,
    kTooLong,      // More than kLineBytesMax without a newline.
    kUnrequested,  // Output besides the one line; line() holds all of it.
    kInterrupted,
  };
  struct Wait {
    double seconds = 0;
    // If this is set, a wait of more than a second ends. May be null.
    const std::atomic<bool>* interrupted = nullptr;
    bool echo_errors = false;  // Copies standard error to ours while waiting.
  };

  // Runs `command` under /bin/sh. kIo if that is impossible.
  static raft::Result<std::unique_ptr<Process>> Start(
      const std::string& command);
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  // Writes `request`, which ends with a newline, and waits for one line.
  Outcome Exchange(std::string_view request, const Wait& wait);
  // Without the newline. Valid until the next exchange.
  std::string_view line() const { return output_; }
  // The start and the end of standard error since the last request.
  const std::string& errors() const { return errors_; }
  const std::string& scratch() const { return scratch_; }

  // Closes the adapter's input. Returns its wait status if it ends in time.
  std::optional<int> Finish(double seconds);

 private:
  Process() = default;
  std::optional<Outcome> ReadOutput();
  void ReadErrors();
  void EchoErrors();

  pid_t supervisor_ = -1;
  int input_ = -1;
  int input_reader_ = -1;  // Kept open, so that a write never raises SIGPIPE.
  int output_fd_ = -1;
  int errors_fd_ = -1;
  int lifeline_ = -1;
  std::string scratch_;
  std::string output_;
  std::string errors_;
  size_t echoed_lines_ = 0;
};

}  // namespace harness::subject

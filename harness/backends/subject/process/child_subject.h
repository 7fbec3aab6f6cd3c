// ChildSubject: a subject behind an adapter in a child process.
#pragma once

#include <atomic>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/action/backend/table.h"
#include "harness/backends/subject/process/process.h"
#include "harness/backends/subject/subject.h"
#include "raft/base/error.h"

namespace harness::subject {

// `hello` may take this many reply timeouts: the command may build the adapter.
inline constexpr double kHelloTimeouts = 30;

// Starts a process when it needs one. A process that dies or hangs yields a
// reply that is `gone`, and one that breaks the protocol yields an error.
class ChildSubject final : public Subject {
 public:
  explicit ChildSubject(ChildOptions options) : options_(std::move(options)) {}
  ~ChildSubject() override { Stop(); }

  raft::Result<Hello> Greet() override;
  raft::Result<Reply> Send(const Request& request) override;
  void Renew() override { Stop(); }

  // Closes the adapter's input. Returns false if the adapter had to be killed
  // because it was still running after `seconds`.
  bool Stop(double seconds = 0.5);

 private:
  raft::Result<Hello> Launch();
  raft::Result<void> PrepareRun();
  Process::Outcome Exchange(double seconds, bool echo_errors);
  Reply Lost(raft::NodeId node, Process::Outcome outcome);
  std::string HowItEnded();
  std::unexpected<raft::Error> Broken(Process::Outcome outcome,
                                      std::string_view why);
  void Record(char mark, std::string_view lines) const;

  ChildOptions options_;
  std::unique_ptr<Process> process_;  // Null while none is running.
  std::optional<Hello> hello_;
  std::string request_;  // The last one, with its newline.
  std::string folder_;   // Of the current run.
  uint64_t runs_ = 0;
  uint64_t run_bytes_ = 0;  // Of the current run's replies.
};

// The line of standard error that best explains why a process died.
std::string_view TellingLine(std::string_view errors);

}  // namespace harness::subject

// ForkServer: runs requests in child processes, and reports how those die.
//
// A fork has only one thread, and may inherit locked mutexes. So the children
// come from a process that was forked before any code under test ran.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/crash/child_report.h"
#include "harness/action/crash/processes.h"
#include "harness/world/world.h"

namespace harness {

// Used by one thread. Its methods throw std::runtime_error.
class ForkServer {
 public:
  // Runs in a child, and updates the position of a CrashPoint.
  using Handler = std::function<void(std::string_view request,
                                     std::atomic<uint64_t>& position)>;

  explicit ForkServer(const Handler& handler);
  ForkServer(const ForkServer&) = delete;
  ForkServer& operator=(const ForkServer&) = delete;
  ~ForkServer();

  struct Ending {
    std::optional<CrashPoint> crash = std::nullopt;
    std::vector<std::string> inputs = {};  // Of the fatal action.
    bool stopped = false;
  };
  // Once `wants_stop` is true, the child is stopped after its current action.
  Ending Run(std::string_view request, uint32_t hang_milliseconds,
             const std::function<bool()>& wants_stop);

 private:
  struct SocketPair {
    SocketPair();
    SocketPair(const SocketPair&) = delete;
    SocketPair& operator=(const SocketPair&) = delete;
    ~SocketPair();
    void CloseTheirs();

    int ours = -1;
    int theirs = -1;
  };

  void Serve(const Handler& handler);
  // Returns true if it has stopped the child.
  bool Supervise(uint32_t hang_milliseconds,
                 const std::function<bool()>& wants_stop);
  void ReadOutput();

  std::shared_ptr<ChildReport> report_ = MakeProcessShared<ChildReport>();
  bool had_threads_ = ThreadCount() > 1;
  SocketPair requests_;
  SocketPair outputs_;
  int inputs_file_;
  std::string output_;  // The end of the current child's output.
  std::unique_ptr<HelperProcess> process_;
};

}  // namespace harness

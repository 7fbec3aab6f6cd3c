// SleepMonitor: notices that a call of the code under test sleeps for too long.
//
// It is a process. A timer's signals would wake the sleeper, and a thread would
// take malloc and shared_ptr off their single-threaded fast paths.
#pragma once

#include <atomic>
#include <memory>

#include "harness/action/crash/heartbeat.h"
#include "harness/action/crash/processes.h"

namespace harness {

class SleepMonitor {
 public:
  // At the limit, it sets Heartbeat::kBlocked and sends `signal` to the calling
  // thread. Throws std::system_error.
  explicit SleepMonitor(int signal);

  std::atomic<Heartbeat>& beat() { return shared_->beat; }
  void SetLimit(double seconds) { shared_->seconds = seconds; }  // 0: none.

 private:
  struct Shared {
    std::atomic<Heartbeat> beat = Heartbeat::kOutside;
    std::atomic<double> seconds = 0;
  };

  [[noreturn]] void Watch(pid_t proc_number, pid_t thread, int signal);

  std::shared_ptr<Shared> shared_ = MakeProcessShared<Shared>();
  std::unique_ptr<HelperProcess> process_;
};

}  // namespace harness

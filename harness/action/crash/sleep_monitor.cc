#include "harness/action/crash/sleep_monitor.h"

#include <poll.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>

namespace harness {
namespace {

// As when a pager waits for its user.
bool IsOutputFull() {
  std::array<pollfd, 2> outputs = {
      {{STDOUT_FILENO, POLLOUT, 0}, {STDERR_FILENO, POLLOUT, 0}}};
  return poll(outputs.data(), outputs.size(), 0) < 2;
}

}  // namespace

SleepMonitor::SleepMonitor(int signal) {
  const pid_t proc_number = ProcNumber();
  RequireSuccess(proc_number != 0, "/proc");
  process_ = std::make_unique<HelperProcess>(
      [&, thread = gettid()] { Watch(proc_number, thread, signal); });
}

// It counts samples and reads no clock, because it may be paused itself.
void SleepMonitor::Watch(pid_t proc_number, pid_t thread, int signal) {
  // Its copies would keep the parent's pipes open and its files locked.
  for (int file = STDERR_FILENO + 1; file < FD_SETSIZE; ++file) close(file);
  for (double slept = 0;; poll(nullptr, 0, kSleepSampleMilliseconds)) {
    Heartbeat before = Heartbeat::kEntered;
    beat().compare_exchange_strong(before, Heartbeat::kSeen);
    const double limit = shared_->seconds;
    if (before != Heartbeat::kSeen || limit == 0) {
      slept = 0;
      continue;
    }
    if (IsAsleep(proc_number) && !IsOutputFull())
      slept += kSleepSampleMilliseconds / 1000.0;
    if (slept >= limit &&
        beat().compare_exchange_strong(before, Heartbeat::kBlocked)) {
      syscall(SYS_tgkill, getppid(), thread, signal);
    }
  }
}

}  // namespace harness

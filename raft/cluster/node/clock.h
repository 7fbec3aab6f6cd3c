// Real time, in ticks: who wakes the loop, and who counts.
#pragma once

#include <time.h>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

#include "raft/base/check.h"

namespace raft {

// Returns the time since a fixed moment, and never goes back.
using TimeSource = std::function<std::chrono::nanoseconds()>;

// Keeps running while the machine is suspended, which steady_clock does not do
// on Linux. A lease must end during that time.
inline std::chrono::nanoseconds TimeSinceBoot() {
#ifdef CLOCK_BOOTTIME
  constexpr clockid_t kClock = CLOCK_BOOTTIME;
#else
  constexpr clockid_t kClock = CLOCK_MONOTONIC;
#endif
  timespec now = {};
  clock_gettime(kClock, &now);
  return std::chrono::seconds(now.tv_sec) +
         std::chrono::nanoseconds(now.tv_nsec);
}

// Counts the ticks that have passed, also while the process was paused. For one
// thread.
class Stopwatch {
 public:
  explicit Stopwatch(std::chrono::milliseconds tick,
                     TimeSource now = TimeSinceBoot)
      : tick_(tick), now_(std::move(now)) {
    RAFT_CHECK(tick.count() > 0, "tick must be positive, got {} ms",
               tick.count());
  }

  // How many whole ones there were since they were taken last.
  uint64_t Take() {
    const auto ticks = (now_() - taken_) / tick_;
    taken_ += ticks * tick_;
    return static_cast<uint64_t>(ticks);
  }

 private:
  const std::chrono::milliseconds tick_;
  const TimeSource now_;
  std::chrono::nanoseconds taken_ = now_();
};

// Calls `beat` once per `interval`, from a thread of its own; after a pause
// once, however long that was.
class Pulse {
 public:
  Pulse(std::chrono::milliseconds interval, std::function<void()> beat)
      : thread_([this, interval, beat = std::move(beat)] {
          std::unique_lock lock(mutex_);
          while (!stopped_.wait_for(lock, interval, [this] { return stop_; })) {
            beat();
          }
        }) {}
  ~Pulse() {
    {
      const std::lock_guard lock(mutex_);
      stop_ = true;
      stopped_.notify_all();
    }
    thread_.join();
  }
  Pulse(const Pulse&) = delete;
  Pulse& operator=(const Pulse&) = delete;

 private:
  std::mutex mutex_;
  std::condition_variable stopped_;
  bool stop_ = false;  // Under mutex_.
  std::thread thread_;
};

}  // namespace raft

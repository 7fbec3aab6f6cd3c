// LoopWatch: notices that the node's loop does not respond.
#pragma once

#include <atomic>
#include <chrono>

#include "raft/cluster/http/net/loop.h"

namespace kv {

// The server asks the loop for its status several times a second, so a stuck
// loop soon has a caller that waits for it. Thread-safe.
class LoopWatch {
 public:
  static constexpr std::chrono::seconds kWaitMax{3};

  explicit LoopWatch(const raft::http::Loop& clock) : clock_(clock) {}

  // Returns the result of `call`, which waits for the loop.
  template <typename Call>
  auto Await(const Call& call) {
    Clock::time_point nobody_waits = kNever;
    stuck_at_.compare_exchange_strong(nobody_waits, clock_.Now() + kWaitMax);
    auto result = call();
    stuck_at_ = kNever;
    return result;
  }

  // True if a call has waited for longer than kWaitMax, and none has returned
  // since it began.
  [[nodiscard]] bool IsStuck() const { return clock_.Now() > stuck_at_.load(); }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr Clock::time_point kNever = Clock::time_point::max();

  const raft::http::Loop& clock_;
  std::atomic<Clock::time_point> stuck_at_ = kNever;
};

}  // namespace kv

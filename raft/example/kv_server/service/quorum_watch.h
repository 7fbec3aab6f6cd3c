// QuorumWatch: notices that a member cannot reach a quorum, or cannot dial a
// peer, and says what an operator can do about it.
#pragma once

#include <chrono>
#include <mutex>
#include <optional>
#include <string>

#include "raft/example/kv_server/service/report.h"

namespace kv {

// Thread-safe.
class QuorumWatch {
 public:
  using Clock = std::chrono::steady_clock;
  // Members that start together connect sooner than this.
  static constexpr std::chrono::seconds kGracePeriod{2};

  // To be called several times a second.
  void Observe(const Report& report, Clock::time_point now);
  // Empty unless too few voters were connected for the grace period.
  std::string advice() const;
  // Empty unless a peer was connected in one direction only for that long.
  std::string dial_advice() const;

 private:
  struct Problem {
    void Observe(std::string current, Clock::time_point now);
    std::optional<Clock::time_point> since;
    std::string advice;  // Once the problem has lasted.
  };

  mutable std::mutex mutex_;  // Guards everything below.
  Problem quorum_;
  Problem dialing_;
};

}  // namespace kv

// LongReads: lets reads with long results take turns, so that only a bounded
// number of bytes is copied out of the store at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>

#include "raft/cluster/http/net/loop.h"

namespace kv {

// Single-threaded.
class LongReads {
 public:
  using Clock = std::chrono::steady_clock;
  struct Read {
    uint64_t bytes = 0;
    Clock::time_point deadline;
    // One of these two is called. Neither calls this object before it returns.
    std::function<void()> start;
    std::function<void()> refuse;
  };

  // A longer read runs alone.
  LongReads(const raft::http::Loop& clock, uint64_t bytes_max)
      : clock_(clock), bytes_max_(bytes_max) {}

  // Starts `read` once the earlier ones leave room for it.
  void Add(Read read);
  // A read of `bytes` that was started has ended.
  void End(uint64_t bytes);
  // Refuses the reads that wait, and all later ones.
  void Close();

 private:
  void StartWaiting();

  const raft::http::Loop& clock_;
  const uint64_t bytes_max_;
  uint64_t bytes_ = 0;  // Of the started reads.
  std::deque<Read> waiting_;
  bool closed_ = false;
};

}  // namespace kv

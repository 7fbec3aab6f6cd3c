// For tests: what comes from another thread, and is waited for.
#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <stdexcept>
#include <utility>

namespace raft::http {

// Longer than anything here takes on a busy machine.
inline constexpr std::chrono::seconds kAwaitMax{50};

// Things that have come, in order. For several threads.
template <typename T>
class Arrivals {
 public:
  void Put(T value) {
    const std::lock_guard lock(mutex_);
    values_.push_back(std::move(value));
    // With the lock: who takes the last one may destroy this.
    came_.notify_one();
  }

  // Waits for the next. Throws where none comes, which ends the test.
  T Take() {
    std::unique_lock lock(mutex_);
    if (!came_.wait_for(lock, kAwaitMax, [this] { return !values_.empty(); })) {
      throw std::runtime_error("timed out waiting for a result");
    }
    T value = std::move(values_.front());
    values_.pop_front();
    return value;
  }

  size_t size() const {
    const std::lock_guard lock(mutex_);
    return values_.size();
  }

 private:
  mutable std::mutex mutex_;
  std::condition_variable came_;
  std::deque<T> values_;
};

}  // namespace raft::http

// Mutex: a std::mutex that reports its use to an observer of the thread.
//
// The simulator switches threads when a node's task unlocks one. It also needs
// to know that the task holds none, so code that runs inside such tasks uses
// this class. Without an observer it costs one test for each call.
#pragma once

#include <mutex>

namespace raft {

class MutexObserver {
 public:
  virtual ~MutexObserver() = default;
  // The thread has locked a Mutex.
  virtual void Locked() noexcept = 0;
  // The thread has unlocked the Mutex of `owner`.
  virtual void Unlocked(const char* owner) noexcept = 0;
};

// The calling thread's observer, or null. Change it only while the thread holds
// no Mutex.
extern constinit thread_local MutexObserver* mutex_observer;

// Locks through a reference to the base class are not reported.
class Mutex : public std::mutex {
 public:
  // `owner` is a literal that names the guarded object.
  explicit constexpr Mutex(const char* owner) noexcept : owner_(owner) {}

  // NOLINTBEGIN(readability-identifier-naming): the standard's names.
  void lock() {
    std::mutex::lock();
    if (mutex_observer != nullptr) [[unlikely]]
      mutex_observer->Locked();
  }
  bool try_lock() {
    if (!std::mutex::try_lock()) return false;
    if (mutex_observer != nullptr) mutex_observer->Locked();
    return true;
  }
  void unlock() {
    const char* const owner = owner_;  // Another thread may destroy the mutex.
    std::mutex::unlock();
    if (mutex_observer != nullptr) [[unlikely]]
      mutex_observer->Unlocked(owner);
  }
  // NOLINTEND(readability-identifier-naming)

 private:
  const char* const owner_;
};

}  // namespace raft

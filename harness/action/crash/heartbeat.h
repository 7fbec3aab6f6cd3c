// What a watchdog knows about a thread. None of it influences a run.
#pragma once

#include <atomic>
#include <cstdint>

namespace harness {

// Set at the start of each action. Only this thread's watchdog clears it, from
// a signal handler (harness/trace/watchdog.h).
inline constinit thread_local std::atomic<bool> made_progress = false;

inline void NoteProgress() {
  made_progress.store(true, std::memory_order_relaxed);
}

enum class Heartbeat : uint8_t {
  kOutside,  // The thread is not in the code under test.
  kEntered,
  kSeen,     // A SleepMonitor has seen this call before.
  kBlocked,  // It has slept for the whole limit.
};

// Null unless the thread has a watchdog.
inline constinit thread_local std::atomic<Heartbeat>* heartbeat = nullptr;

// Marks a call of the code under test. Only there can sleep be a hang: the
// harness itself waits for subjects, pipes and child processes.
class InTestedCode {
 public:
  explicit InTestedCode(bool is_in_process = true)
      : beat_(is_in_process ? heartbeat : nullptr) {
    NoteProgress();
    if (beat_ == nullptr) return;
    if (beat_->load(std::memory_order_relaxed) != Heartbeat::kOutside)
      after_ = Heartbeat::kEntered;
    beat_->store(Heartbeat::kEntered, std::memory_order_relaxed);
  }
  InTestedCode(const InTestedCode&) = delete;
  InTestedCode& operator=(const InTestedCode&) = delete;
  ~InTestedCode() {
    if (beat_ != nullptr) beat_->store(after_, std::memory_order_relaxed);
  }

 private:
  std::atomic<Heartbeat>* beat_;
  Heartbeat after_ = Heartbeat::kOutside;
};

}  // namespace harness

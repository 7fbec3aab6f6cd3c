// The flag through which a watchdog sees that actions are still being applied.
#pragma once

#include <atomic>

namespace harness {

// Set at the start of each action. Only this thread's watchdog clears it, from
// a signal handler (harness/run/watchdog.h). It never influences a run.
inline constinit thread_local std::atomic<bool> made_progress = false;

inline void NoteProgress() {
  made_progress.store(true, std::memory_order_relaxed);
}

}  // namespace harness

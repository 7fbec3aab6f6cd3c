// Timers in virtual time: timerfd, alarm, setitimer and timer_create.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/clock.h"

namespace harness::supervisor {

// The `id` of the timer of alarm and setitimer.
inline constexpr int kAlarmTimer = -1;

struct Timer {
  // Returns how often the timer has expired since the last call.
  uint64_t Expire(Nanos now) {
    if (now < due) return 0;
    const uint64_t count = period == 0 ? 1 : 1 + (now - due) / period;
    due = period == 0 ? kNever : due + count * period;
    return count;
  }

  ClockKind clock = ClockKind::kMonotonic;
  Nanos due = kNever;
  Nanos period = 0;  // 0 if it expires once.
  bool follows_real_clock = false;
  // The expirations that were not read, or that found their signal pending.
  uint64_t missed = 0;

  // A timerfd is a doorbell.
  ino_t inode = 0;
  std::string doorbell;
  bool cancels_on_jump = false;
  bool cancelled = false;

  // Any other timer belongs to a process.
  int pid = 0;
  int id = kAlarmTimer;
  int signal = 0;  // 0 for none.
  int tid = 0;     // The thread that gets the signal, or 0 for any.
  uint64_t value = 0;
  bool queued = false;  // Its last signal may still be pending.
};

}  // namespace harness::supervisor

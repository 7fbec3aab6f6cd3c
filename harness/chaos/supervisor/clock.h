// Virtual time, and each machine's clocks. Programs read them from shared
// memory, without a stop.
#pragma once

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <map>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

class Tracee;

enum class ClockKind { kReal, kMonotonic, kCpu, kInvalid };
ClockKind KindOfClock(clockid_t id);

class Clock {
 public:
  // REQUIRES: EnterSandbox has returned.
  explicit Clock(uint64_t seed);

  Nanos now() const { return shared_->now; }
  void AdvanceTo(Nanos time) { shared_->now = std::max(now(), time); }

  // `kind` is kReal or kMonotonic.
  Nanos Read(int machine, ClockKind kind);
  // The virtual time at which the machine's clock shows `reading`, or now.
  Nanos TimeOf(int machine, ClockKind kind, Nanos reading);
  // The monotonic clock starts again.
  void Reboot(int machine);
  // Sets how far the real clock is ahead. Returns the size of the jump.
  int64_t SetError(int machine, int64_t error);

  // To be called before a thread of the machine runs. It stops after
  // kReadingsMax readings, so that a busy wait lets the others run.
  void Show(int machine, Nanos reading_cost);
  // Since the last call of Show.
  uint64_t readings() const { return kReadingsMax - shared_->readings_left; }
  // Maps the clock into a process that has just started a program, and makes
  // its vDSO, which is at `vdso`, read that clock.
  static void Install(Tracee& tracee, uint64_t vdso);

 private:
  static constexpr int64_t kReadingsMax = 1024;

  // What a clock adds to the virtual time, modulo 2^64.
  struct Offsets {
    Nanos real = 0;
    Nanos monotonic = 0;
  };
  struct Shared {
    Nanos now = 0;
    int64_t readings_left = 0;
    Nanos reading_cost = 0;
    Offsets offsets;
  };
  Offsets& OffsetsOf(int machine);

  uint64_t seed_;
  Shared* shared_;
  std::map<uint64_t, Offsets> offsets_;  // By place.
};

}  // namespace harness::supervisor

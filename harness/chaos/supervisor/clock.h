// The virtual clock. Programs read it from shared memory, without a stop.
#pragma once

#include <algorithm>
#include <cstdint>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

class Tracee;

class Clock {
 public:
  // REQUIRES: EnterSandbox has returned.
  Clock();

  Nanos now() const { return shared_->now; }
  void AdvanceTo(Nanos time) { *shared_ = {.now = std::max(now(), time)}; }

  // Maps the clock into a process that has just started a program, and makes
  // its vDSO, which is at `vdso`, read that clock.
  static void Install(Tracee& tracee, uint64_t vdso);

 private:
  struct Shared {
    Nanos now = 0;
    Nanos reading_cost = 0;  // Grows until the next stop, to end busy waits.
  };
  Shared* shared_;
};

}  // namespace harness::supervisor

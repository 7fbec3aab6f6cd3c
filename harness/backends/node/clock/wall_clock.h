// WallClock: the time of day that one instance of a state machine sees.
// docs/testing-your-state-machine.md#clocks describes it for users.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/world/random.h"

namespace harness::node_sim {

// Times are nanoseconds since 1970. The clock jumps ahead when a call first
// reads it. For 1 ms it then gains only 1 ns per reading, so that a quick call
// sees times that depend only on the seed. After that it follows the real time,
// because a timed wait must end. It never goes back.
class WallClock {
 public:
  // A store hands times to its own threads, which see the real time. RocksDB
  // fails to open if those times are in the past. A clock that is there
  // therefore first jumps into the future, except for commands and queries.
  enum class Era : uint8_t { kAny, kFuture };

  // While it exists, the C library shows `clock` to this thread.
  class Call {
   public:
    explicit Call(WallClock& clock, Era era = Era::kFuture);
    ~Call();
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;

    // Returns the time to show at the real time `real`.
    int64_t TimeAt(int64_t real);
    // The same, and the clock follows the real time from here on.
    int64_t BeginWait(int64_t real);

   private:
    WallClock& clock_;
    const Era era_;
    Call* const outer_;
    std::optional<int64_t> offset_;  // From the real time.
    int64_t exact_until_ = 0;        // A real time.
  };

  // A slow clock. All of them start at one time in the future, and jump by 1
  // ms.
  WallClock();
  // It starts between 2002 and 4 years after a slow one, and jumps by 1 second
  // to 2 years.
  explicit WallClock(uint64_t seed);

  // How many calls on this thread have read a clock.
  static uint64_t readings();

 private:
  static constexpr int64_t kSecond = 1'000'000'000;

  int64_t Jump(Era era);

  std::optional<Random> random_;  // Absent in a slow clock.
  uint64_t jump_bits_min_ = 0;
  int64_t planned_ = 0;  // After the last jump.
  int64_t shown_ = 0;    // The latest time.
};

}  // namespace harness::node_sim

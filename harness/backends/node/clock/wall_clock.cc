#include "harness/backends/node/clock/wall_clock.h"

#include <algorithm>
#include <array>
#include <ctime>

namespace harness::node_sim {
namespace {

// In seconds. All times have 10 digits.
constexpr int64_t kEarliestStart = 1'010'000'000;
// After the start of a slow clock.
constexpr int64_t kLatestStart = 130'000'000;
constexpr int64_t kEndOfJumps = 240'000'000;
constexpr uint64_t kJumpBitsMax = 25;

constinit thread_local uint64_t reading_calls = 0;

// March 2030, so that all times fit into 31 bits. When that is less than a year
// away, it moves on in steps of 3 years.
int64_t SlowStart() {
  constexpr int64_t kStep = 100'000'000;
  constexpr int64_t kYear = int64_t{365} * 24 * 3600;
  static const int64_t start =
      std::max<int64_t>(19, ((std::time(nullptr) + kYear) / kStep) + 1) * kStep;
  return start;
}

int64_t Between(Random& random, int64_t first, int64_t end) {
  return first + static_cast<int64_t>(random.Next() %
                                      static_cast<uint64_t>(end - first));
}

}  // namespace

WallClock::WallClock() : planned_(SlowStart() * kSecond) {}

// Half of the clocks start at an extreme, so that they lie on either side of a
// deadline in a command. A quarter only make jumps that outlast long leases.
WallClock::WallClock(uint64_t seed) : random_(seed) {
  Random& random = *random_;
  const int64_t latest = SlowStart() + kLatestStart;
  const int64_t any = Between(random, kEarliestStart, latest);
  const std::array starts = {kEarliestStart, latest, any, any};
  planned_ = starts[random.Below(starts.size())] * kSecond;
  constexpr std::array<uint64_t, 4> kPaces = {0, 0, 12, kJumpBitsMax};
  jump_bits_min_ = kPaces[random.Below(kPaces.size())];
}

uint64_t WallClock::readings() { return reading_calls; }

int64_t WallClock::Jump(Era era) {
  if (!random_) return planned_ += kSecond / 1000;
  if (era == Era::kFuture && planned_ < SlowStart() * kSecond)
    planned_ =
        Between(*random_, SlowStart(), SlowStart() + kLatestStart) * kSecond;
  const uint64_t bits =
      jump_bits_min_ + random_->Below(kJumpBitsMax + 1 - jump_bits_min_);
  const int64_t least = kSecond << bits;
  const int64_t jump = Between(*random_, least, 2 * least);
  const int64_t most = (((SlowStart() + kEndOfJumps) * kSecond) - planned_) / 2;
  return planned_ += std::max(std::min(jump, most), kSecond);
}

int64_t WallClock::Call::TimeAt(int64_t real) {
  if (!offset_) {
    ++reading_calls;
    clock_.shown_ = std::max(clock_.Jump(era_), clock_.shown_ + 1);
    offset_ = clock_.shown_ - real;
    exact_until_ = real + (kSecond / 1000);
    return clock_.shown_;
  }
  if (real < exact_until_) return ++clock_.shown_;
  return clock_.shown_ = std::max(clock_.shown_, real + *offset_);
}

int64_t WallClock::Call::BeginWait(int64_t real) {
  const int64_t shown = TimeAt(real);
  offset_ = shown - real;
  exact_until_ = 0;
  return shown;
}

}  // namespace harness::node_sim

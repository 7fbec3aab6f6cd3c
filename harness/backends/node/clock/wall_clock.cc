#include "harness/backends/node/clock/wall_clock.h"

#include <algorithm>
#include <array>

namespace harness::node_sim {
namespace {

// In seconds. All times have 10 digits, and fit into 31 bits.
constexpr int64_t kEarliestStart = 1'010'000'000;
constexpr int64_t kLatestStart = 2'030'000'000;
constexpr int64_t kEndOfJumps = 2'140'000'000;
constexpr uint64_t kJumpBitsMax = 25;

constinit thread_local uint64_t reading_calls = 0;

}  // namespace

// Half of the clocks start at an extreme, so that they lie on either side of a
// deadline in a command. A quarter only make jumps that outlast long leases.
WallClock::WallClock(uint64_t seed) : random_(seed) {
  Random& random = *random_;
  const int64_t any =
      kEarliestStart +
      static_cast<int64_t>(random.Below(kLatestStart - kEarliestStart));
  const std::array starts = {kEarliestStart, kLatestStart, any, any};
  planned_ = starts[random.Below(starts.size())] * kSecond;
  constexpr std::array<uint64_t, 4> kPaces = {0, 0, 12, kJumpBitsMax};
  jump_bits_min_ = kPaces[random.Below(kPaces.size())];
}

uint64_t WallClock::readings() { return reading_calls; }

int64_t WallClock::Jump() {
  if (!random_) return planned_ += kSecond / 1000;
  const uint64_t bits =
      jump_bits_min_ + random_->Below(kJumpBitsMax + 1 - jump_bits_min_);
  const int64_t least = kSecond << bits;
  const auto more =
      static_cast<int64_t>(random_->Next() % static_cast<uint64_t>(least));
  const int64_t most = ((kEndOfJumps * kSecond) - planned_) / 2;
  return planned_ += std::max(std::min(least + more, most), kSecond);
}

int64_t WallClock::Call::TimeAt(int64_t real) {
  if (!offset_) {
    ++reading_calls;
    clock_.shown_ = std::max(clock_.Jump(), clock_.shown_ + 1);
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

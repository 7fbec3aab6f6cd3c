// Sieve: takes out of a run's coverage what the fuzzer has seen before.
//
// A schedule moves thousands of counters, of which mostly none is news, and
// libFuzzer looks each one up by itself. Here they are compared many at a time
// with what earlier runs have left, as AFL does with its map of virgin bits.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace harness {

// For one thread.
class Sieve {
 public:
  // `counters` must outlive it.
  explicit Sieve(std::span<uint8_t> counters);

  // Sets each counter to 0 that an earlier call has seen in the same range, and
  // leaves the others. The ranges are libFuzzer's: 1, 2, 3, 4 to 7, 8 to 15, 16
  // to 31, 32 to 127, and more.
  void Sift();

 private:
  std::span<uint8_t> counters_;
  std::vector<uint8_t> seen_;  // For each counter, a bit for each range.
};

}  // namespace harness

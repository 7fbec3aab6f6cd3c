#include "harness/fuzz/sieve.h"

#include <cstddef>

// Who reads counters must not move them, and checks of single bytes would keep
// the loops from being vectorized.
#if defined(__clang__)
#define UNWATCHED [[clang::no_sanitize("coverage", "address", "undefined")]]
#else
#define UNWATCHED
#endif

namespace harness {
namespace {

// Most lines of so many counters are all 0.
constexpr size_t kLine = 64;

// One bit; none for 0. Without a branch or a table, for the sake of vectors.
UNWATCHED uint8_t RangeOf(uint8_t count) {
  const uint8_t up_to_here = (count >= 1 ? 1 : 0) | (count >= 2 ? 2 : 0) |
                             (count >= 3 ? 4 : 0) | (count >= 4 ? 8 : 0) |
                             (count >= 8 ? 16 : 0) | (count >= 16 ? 32 : 0) |
                             (count >= 32 ? 64 : 0) | (count >= 128 ? 128 : 0);
  return up_to_here ^ up_to_here >> 1;
}

UNWATCHED void SiftSome(uint8_t* __restrict counters, uint8_t* __restrict seen,
                        size_t size) {
  for (size_t i = 0; i < size; ++i) {
    const uint8_t news = RangeOf(counters[i]) & ~seen[i];
    seen[i] |= news;
    counters[i] = news == 0 ? 0 : counters[i];
  }
}

UNWATCHED void SiftAll(uint8_t* counters, uint8_t* seen, size_t size) {
  size_t at = 0;
  for (; at + kLine <= size; at += kLine) {
    uint8_t any = 0;
    for (size_t i = 0; i < kLine; ++i) any |= counters[at + i];
    if (any != 0) SiftSome(counters + at, seen + at, kLine);
  }
  SiftSome(counters + at, seen + at, size - at);
}

}  // namespace

Sieve::Sieve(std::span<uint8_t> counters)
    : counters_(counters), seen_(counters.size()) {}

void Sieve::Sift() { SiftAll(counters_.data(), seen_.data(), seen_.size()); }

}  // namespace harness

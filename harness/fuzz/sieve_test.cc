#include "harness/fuzz/sieve.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace harness {
namespace {

// The lowest count of the range in which `count` is.
int RangeOf(int count) {
  constexpr std::array kLowest = {0, 1, 2, 3, 4, 8, 16, 32, 128};
  return std::ranges::upper_bound(kLowest, count)[-1];
}

TEST(Sieve, TellsCountsApartByTheirRanges) {
  for (int first = 0; first < 256; ++first) {
    for (int second = 0; second < 256; ++second) {
      auto counter = static_cast<uint8_t>(first);
      Sieve sieve({&counter, 1});
      sieve.Sift();
      ASSERT_EQ(counter, first);
      counter = static_cast<uint8_t>(second);
      sieve.Sift();
      ASSERT_EQ(counter, RangeOf(first) == RangeOf(second) ? 0 : second)
          << "after " << first;
    }
  }
}

TEST(Sieve, TakesAProgramWithoutCounters) { EXPECT_NO_THROW(Sieve({}).Sift()); }

RC_GTEST_PROP(Sieve, LeavesWhatASetOfFeaturesDoesNotHave,
              (const std::vector<std::map<uint8_t, uint8_t>>& runs)) {
  const auto size = *rc::gen::inRange<size_t>(1, 300).as("size");
  std::vector<uint8_t> counters(size);
  Sieve sieve(counters);
  std::set<std::pair<size_t, int>> features;
  for (const auto& run : runs) {
    std::ranges::fill(counters, 0);
    for (const auto& [at, count] : run) counters[at % size] = count;
    std::vector<uint8_t> news = counters;
    for (size_t at = 0; at < size; ++at) {
      if (!features.emplace(at, RangeOf(news[at])).second) news[at] = 0;
    }
    sieve.Sift();
    RC_ASSERT(counters == news);
  }
}

}  // namespace
}  // namespace harness

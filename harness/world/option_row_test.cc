#include "harness/world/option_row.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <utility>

namespace harness {
namespace {

struct Pair {
  uint64_t first = 0;
  uint64_t second = 0;
};
using PairRow = OptionRow<Pair>;

// How often two rows draw each pair of values in 16,000 runs.
std::map<std::pair<uint64_t, uint64_t>, int> DrawnPairs(const PairRow& a,
                                                        const PairRow& b) {
  std::map<std::pair<uint64_t, uint64_t>, int> counts;
  for (uint64_t seed = 0; seed < 16'000; ++seed)
    ++counts[{a.Draw(seed, runs::kCore), b.Draw(seed, runs::kCore)}];
  return counts;
}

TEST(OptionRow, RowsFollowTheirWeightsIndependently) {
  auto counts =
      DrawnPairs(PairRow("a", &Pair::first, {{0, 3}, {9, 0}, 1}, ""),
                 PairRow("b", &Pair::second, {OptionValue::Range(4, 5)}, ""));
  EXPECT_EQ(counts.size(), 4U);
  EXPECT_NEAR((counts[{0, 4}]), 6000, 250);
  EXPECT_NEAR((counts[{1, 5}]), 2000, 200);
}

TEST(OptionRow, ACombinationAndTheDefaultsHoldForAllRowsOfARun) {
  constexpr Combination kBoth = {"both", 4};
  constexpr Combination kElsewhere = {"elsewhere", 1, runs::kNode};
  auto counts = DrawnPairs(
      PairRow("a", &Pair::first, {0}, "").With(kBoth, {1}).Default(2),
      PairRow("b", &Pair::second, {0}, "")
          .With(kElsewhere, {9})
          .With(kBoth, {1})
          .Default(2));
  EXPECT_EQ(counts.size(), 3U);
  EXPECT_NEAR((counts[{1, 1}]), 3750, 250);
  EXPECT_NEAR((counts[{2, 2}]), 1000, 120);
}

}  // namespace
}  // namespace harness

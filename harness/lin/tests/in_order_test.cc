#include "harness/lin/in_order.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(InOrder, EachResultIsTakenOnceAndInItsTurn) {
  for (const size_t count : {0, 1, 2, 5000}) {
    size_t taken = 0;
    ForEachInOrder<size_t>(
        count, [](size_t i) { return i; },
        [&](size_t result) { EXPECT_EQ(result, taken++); });
    EXPECT_EQ(taken, count);
  }
}

}  // namespace
}  // namespace harness

#include "harness/explore/shares.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(Shares, AWorkerTakesItsOwnStretchAndThenWhatIsLeft) {
  Shares shares(7, 3);
  EXPECT_EQ(shares.Take(0), 0u);
  for (const size_t piece : {2, 3, 4, 5, 6, 1}) {
    EXPECT_EQ(shares.Take(1), piece);
  }
  for (const size_t worker : {0, 1, 2}) EXPECT_FALSE(shares.Take(worker));
}

}  // namespace
}  // namespace harness

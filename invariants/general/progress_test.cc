#include <gtest/gtest.h>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

std::optional<Violation> AfterSettling(const char* missing) {
  const Settled settled{
      .rounds = 240, .bound = 240, .missing = missing, .key = "no_leader"};
  Step step;
  step.settled = &settled;
  return Progress(step, Ghost());
}

TEST(Progress, HoldsWhenNothingIsMissingAndOutsideOfASettlePhase) {
  EXPECT_TRUE(Holds(AfterSettling("")));
  EXPECT_TRUE(Holds(Progress(Quiet(1, 2).View(), Ghost())));
}

TEST(Progress, FallsWithWhatIsMissing) {
  EXPECT_TRUE(
      Falls(AfterSettling("there is no leader"), "progress",
            "after 240 rounds of the liveness phase, there is no leader"));
}

}  // namespace
}  // namespace invariants

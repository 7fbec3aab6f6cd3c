#include <gtest/gtest.h>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

// Three entries, of which two count as durable.
Scene Writes() {
  Scene scene = WithLog(1, 3, {1, 2, 3});
  scene.step.unstable_from = 3;
  scene.step.durable.last_index = 2;
  scene.step.stable_term = 2;
  return scene;
}

TEST(StableIsDurable, HoldsForWhatIsOnTheDisk) {
  EXPECT_TRUE(Holds(StableIsDurable(Writes().View(), Ghost())));
}

TEST(StableIsDurable, FallsWhenTheDiskEndsBefore) {
  Scene scene = Writes();
  scene.step.durable.last_index = 1;
  EXPECT_TRUE(Falls(StableIsDurable(scene.View(), Ghost()), "stable_is_durable",
                    "node 1 treats its log as durable up to index 2 (last "
                    "index 3), but the log on disk ends at index 1"));
}

TEST(StableIsDurable, FallsWhenTheDiskHasAnotherEntry) {
  Scene scene = Writes();
  scene.step.stable_term = 1;
  EXPECT_TRUE(Falls(StableIsDurable(scene.View(), Ghost()), "stable_is_durable",
                    "that entry has term 1 on disk and term 2 in memory"));
}

TEST(StableIsDurable, FallsWhenNobodyWillWriteTheRest) {
  Scene scene = Writes();
  scene.step.idle = true;
  EXPECT_TRUE(Falls(StableIsDurable(scene.View(), Ghost()), "stable_is_durable",
                    "no write is pending for the rest"));
}

}  // namespace
}  // namespace invariants

#include "harness/action/coarse.h"

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>

#include <vector>

#include "harness/action/check_properties.h"
#include "harness/action/scenes.h"

namespace harness {
namespace {

TEST(Coarse, ARunTouchesOnlyItsNodes) {
  World world(harness::Setup{.drive = 2});
  Do(world, {"timeout node=1", "run option=3"});
  EXPECT_EQ(world.member(2).View().lead, 1);
  EXPECT_EQ(world.member(3).View().term, 1);
  Do(world, {"run option=3", "run option=0", "restart node=1 until_idle"});
  EXPECT_EQ(world.record.no_ops, 3);
}

TEST(Coarse, OtherClocksFollowOnlyAsFarAsTheSkewRequires) {
  World world(harness::Setup{.max_skew = 2});
  Do(world, {"run option=1 key=7"});
  EXPECT_EQ(world.counts().ticks, (std::vector<uint64_t>{7, 5, 5}));
}

TEST(Scenes, DeliverAllFailsAtAViolation) {
  EXPECT_FATAL_FAILURE(
      {
        World world((harness::Setup()));
        Do(world, {"timeout node=1"});
        SetProperties(world,
                      {Always("false", [](const auto&) { return false; })});
        DeliverAll(world);
      },
      "does not hold");
}

}  // namespace

}  // namespace harness

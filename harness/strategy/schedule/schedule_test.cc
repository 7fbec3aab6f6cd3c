#include "harness/strategy/schedule/schedule.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/action/backend/draw_setup.h"
#include "harness/strategy/bytes.h"

namespace harness {
namespace {

TEST(Schedule, ReadsItsDocumentedText) {
  const Schedule expected = {
      .cluster = {{.nodes = 5, .drive = 5},
                  {{"burst", "20"}, {"old_changes", "0"}}},
      .segments = {ExplicitSegment(2, "abcdefg\xff"),
                   {FindStrategy("turns"), 7, 8, 900}},
      .liveness_seed = 4,
      .version = 3};
  const std::string text =
      "raftproof-schedule:3\nnodes=5 drive=5 +burst=20 +old_changes=0\n"
      "records:2:0:1:61626364656667ff\nturns:7:8:900\nliveness:4\n";
  EXPECT_EQ(ToText(expected), text);
  EXPECT_EQ(ParseSchedule(text).value(), expected);
  EXPECT_EQ(ParseSchedule("raftproof-schedule:3\r\npct:1:2:3\r\n")->Steps(), 3);
}

TEST(Schedule, ConvertsTheOptionsOfEarlierReleases) {
  const auto schedule = ParseSchedule(
      "raftproof-schedule:3\ndrive=5 +older_leaders=first +judges_reads=1\n");
  EXPECT_TRUE(ToText(schedule.value()).contains("drive=5 +old_changes=1\n"));
}

TEST(Schedule, RefusesInvalidText) {
  for (const std::string rest :
       {"nodes=0", "lease_reads=1", "+burst=20", "walk:1:2:3", "pct:1:2",
        "pct:1:2:-3", "pct:1:2:3:00", "records:0:0:1:00", "liveness:x", ":",
        "records:0:0:1:zz00000000000000", "pct:1:2:60000 pct:1:2:60000",
        "pct:1:2:18446744073709551615 pct:1:2:2"}) {
    EXPECT_FALSE(ParseSchedule("raftproof-schedule:9 " + rest)) << rest;
  }
}

TEST(Schedule, EveryStrategyTakesItsActionsFromTheSeed) {
  for (const StrategyRow& row : Strategies()) {
    for (uint64_t weights = 0; weights < 8; ++weights) {
      const auto actions = [&](uint64_t seed) {
        return ActionsOf({{}, {{&row, weights, seed, 200}}}).actions;
      };
      EXPECT_EQ(actions(1), actions(1)) << row.name;
      EXPECT_NE(actions(1), actions(2)) << row.name;
    }
  }
}

TEST(Vary, StaysValidInsideTheFaultModelAndNearItsParent) {
  Random random(1);
  ClusterSettings parent = {DrawSetup(random)};
  int same_mode = 0;
  for (int i = 0; i < 10'000; ++i) {
    const ClusterSettings fresh = {DrawSetup(random)};
    const ClusterSettings child = Vary(parent, fresh, random);
    ASSERT_TRUE(Validate(child.setup)) << ToText(child);
    ASSERT_TRUE(InsideAtlas(child.setup)) << ToText(child);
    same_mode += child.setup.drive == parent.setup.drive ? 1 : 0;
    parent = child;
  }
  EXPECT_GT(same_mode, 8000);
  EXPECT_LT(same_mode, 9500);
}

}  // namespace
}  // namespace harness

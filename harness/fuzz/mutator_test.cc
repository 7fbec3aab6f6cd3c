#include "harness/fuzz/mutator.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "harness/strategy/bytes.h"

namespace harness {
namespace {

Schedule LongestExplicitInput(Random& random) {
  std::string bytes(kScheduleMost, 0);
  for (char& byte : bytes) byte = static_cast<char>(random.Next());
  return ExplicitSchedule(bytes);
}

TEST(Mutate, OftenKeepsADeepPrefixAndChangesWhatFollows) {
  const CoreSpace space;
  Random random(1);
  for (const Schedule& parent :
       {Mutate(std::nullopt, space, random), LongestExplicitInput(random)}) {
    const auto before = ActionsOf(parent).actions;
    int deep = 0;
    for (int i = 0; i < 60; ++i) {
      const auto after = ActionsOf(Mutate(parent, space, random)).actions;
      EXPECT_NE(after, before);
      const auto kept =
          std::ranges::mismatch(before, after).in1 - before.begin();
      deep += kept >= 50 ? 1 : 0;
    }
    EXPECT_GE(deep, 8);
  }
}

TEST(Mutate, WritesOnlyWhatItsTargetReads) {
  for (const Target target :
       {Target::kAny, Target::kAsync, Target::kMembership, Target::kSnapshot}) {
    const CoreSpace space(target);
    Random random(2);
    std::optional<Schedule> schedule;
    for (int i = 0; i < 2000; ++i) {
      if (target == Target::kAny && i % 5 == 0) {
        schedule = LongestExplicitInput(random);
      }
      schedule = Mutate(schedule, space, random);
      const std::string text = ToText(*schedule);
      ASSERT_LE(text.size(), kScheduleMost);
      ASSERT_EQ(ParseSchedule(text).value(), *schedule) << text;
      ASSERT_TRUE(space.Contains(schedule->cluster)) << text;
    }
  }
}

}  // namespace
}  // namespace harness

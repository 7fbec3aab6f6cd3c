// Of what a crash may lose, a minimized trace keeps the first few things where
// that will do, not some here and there.
// `ci/hunt --tests` selects the mutant.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <ranges>

#include "harness/action/action.h"
#include "harness/trace/minimize.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/world/disk/file_disk.h"

namespace harness {
namespace {

Action& LastCrash(Trace& trace) {
  auto last_first = std::views::reverse(trace.actions);
  return *std::ranges::find(last_first, Verb::kCrash, &Action::verb);
}

TEST(PlainCrash, KeepsWhatWasWrittenFirst) {
  auto trace = ReadTrace(std::getenv("CANARY_TRACE"));
  ASSERT_TRUE(trace.has_value()) << trace.error().Text();
  Action& crash = LastCrash(*trace);
  ASSERT_GT(crash.option, FileDisk::kInOrder);
  // Numbers that say nothing to a reader do as well.
  crash.option = 1;
  while (crash.option < FileDisk::kInOrder && !Replay(*trace).violation) {
    ++crash.option;
  }
  ASSERT_LT(crash.option, FileDisk::kInOrder);
  Trace minimized = Minimize(*trace);
  EXPECT_GT(LastCrash(minimized).option, FileDisk::kInOrder);
}

}  // namespace
}  // namespace harness

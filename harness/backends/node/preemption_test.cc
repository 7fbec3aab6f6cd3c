#include "harness/backends/node/preemption.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <mutex>
#include <string>

namespace harness::node_sim {
namespace {

// Returns the steps of a task, with the place of the switch among them.
std::string InterruptAt(uint64_t point) {
  std::string steps;
  bool can_run = true;
  raft::Mutex outer("outer");
  raft::Mutex inner("inner");
  const Preemption preemption(
      point, [&] { return can_run; },
      [&](const std::string& place) {
        const std::lock_guard lock(outer);
        steps += "[" + place + "]";
      });
  {
    const std::scoped_lock lock(outer);
    {
      const std::unique_lock nested(inner);
    }
    Preemption::Pass(Preemption::Place::kAfterPost, "locked");
    steps += "a";
  }
  {
    const Preemption::Shield shield;
    const std::lock_guard lock(inner);
  }
  can_run = false;
  Preemption::Pass(Preemption::Place::kAfterPost, "nobody");
  can_run = true;
  steps += "b";
  Preemption::Pass(Preemption::Place::kBeforeFileCall, "Write");
  return steps + "c";
}

TEST(Preemption, CountsOnlyPointsWithoutAMutexAtWhichTheOtherCanRun) {
  EXPECT_EQ(InterruptAt(1), "a[after it has unlocked the mutex of outer]bc");
  EXPECT_EQ(InterruptAt(2), "ab[before its file operation Write]c");
  EXPECT_EQ(InterruptAt(3), "abc");
  EXPECT_EQ(raft::mutex_observer, nullptr);
}

}  // namespace
}  // namespace harness::node_sim

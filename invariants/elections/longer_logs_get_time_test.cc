#include <gtest/gtest.h>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/remember.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

constexpr uint64_t kTimeout = 10;

// Node 1, whose log ends with entry 7 of term 4, is asked by node 2, whose log
// ends with `last`.
Scene AskedBy(raft::EntryId last) {
  Scene scene = Quiet(1, 5);
  scene.step.election_tick = kTimeout;
  scene.step.last_before = {.term = 4, .index = 7};
  scene.step.delivered = Delivered{.type = raft::MessageType::kVote,
                                   .from = 2,
                                   .term = 5,
                                   .index = last.index,
                                   .log_term = last.term};
  return scene;
}

// The verdict if it campaigns `ticks` later.
std::optional<Violation> ThenCampaignsAfter(uint64_t ticks, Scene asked,
                                            const Ghost& ghost = {}) {
  Scene scene = Quiet(1, 5);
  scene.memory = asked.memory;
  Remember(asked.View(), ghost, scene.memory);
  scene.step.election_tick = kTimeout;
  scene.step.ticks = ticks;
  scene.step.after.role = raft::Role::kCandidate;
  scene.step.after.term = 6;
  return LongerLogsGetTime(scene.View(), ghost);
}

TEST(LongerLogsGetTime, FallsWhenItCampaignsTooEarly) {
  EXPECT_TRUE(
      Falls(ThenCampaignsAfter(3, AskedBy({.term = 4, .index = 8})),
            "longer_logs_get_time",
            "node 1 started an election only 3 ticks after a vote request from "
            "a node that has a longer log and is not among its voters"));
  EXPECT_FALSE(Holds(ThenCampaignsAfter(9, AskedBy({.term = 5, .index = 2}))));
}

TEST(LongerLogsGetTime, HoldsAfterAnElectionTimeout) {
  EXPECT_TRUE(Holds(ThenCampaignsAfter(10, AskedBy({.term = 4, .index = 8}))));
  EXPECT_TRUE(Holds(ThenCampaignsAfter(25, AskedBy({.term = 4, .index = 8}))));
}

TEST(LongerLogsGetTime, CountsTheTicksInBetween) {
  Scene asked = AskedBy({.term = 4, .index = 8});
  Remember(asked.View(), Ghost(), asked.memory);
  Scene later = Quiet(1, 5);
  later.memory = asked.memory;
  later.step.ticks = 6;
  EXPECT_FALSE(Holds(ThenCampaignsAfter(3, later)));
  EXPECT_TRUE(Holds(ThenCampaignsAfter(4, later)));
}

TEST(LongerLogsGetTime, HoldsWhenItGaveTimeBeforeInTheSameTerm) {
  for (const auto type :
       {raft::MessageType::kVote, raft::MessageType::kPreVote}) {
    Ghost ghost;
    Scene first = AskedBy({.term = 4, .index = 8});
    first.step.delivered->type = type;
    Remember(first.View(), ghost);
    Scene again = AskedBy({.term = 4, .index = 8});
    EXPECT_TRUE(Holds(ThenCampaignsAfter(3, again, ghost)));

    Scene later = AskedBy({.term = 4, .index = 8});
    later.step.before.term = later.step.after.term = 6;
    EXPECT_FALSE(Holds(ThenCampaignsAfter(3, later, ghost)));
    // Another disk is another node.
    Scene wiped = Quiet(1, 0);
    wiped.step.wiped = true;
    Remember(wiped.View(), ghost);
    EXPECT_FALSE(Holds(ThenCampaignsAfter(3, again, ghost)));
  }
}

TEST(LongerLogsGetTime, HoldsForALogThatIsNoLonger) {
  EXPECT_TRUE(Holds(ThenCampaignsAfter(3, AskedBy({.term = 4, .index = 7}))));
  EXPECT_TRUE(Holds(ThenCampaignsAfter(3, AskedBy({.term = 3, .index = 9}))));
}

TEST(LongerLogsGetTime, HoldsWhereBothAskEachOther) {
  Scene scene = AskedBy({.term = 4, .index = 8});
  scene.step.asks_sender = true;
  EXPECT_TRUE(Holds(ThenCampaignsAfter(3, scene)));
}

TEST(LongerLogsGetTime, HoldsUnderALeaderAndWithinAPromise) {
  Scene scene = AskedBy({.term = 4, .index = 8});
  scene.step.before.lead = scene.step.after.lead = 3;
  EXPECT_FALSE(Holds(ThenCampaignsAfter(3, scene))) << "it only says so";
  scene.memory.hears_leader = true;
  EXPECT_TRUE(Holds(ThenCampaignsAfter(3, scene)));
  scene = AskedBy({.term = 4, .index = 8});
  scene.memory.promise = 2;
  EXPECT_TRUE(Holds(ThenCampaignsAfter(3, scene)));
}

TEST(LongerLogsGetTime, HoldsWhenItIsToldToCampaign) {
  EXPECT_TRUE(Holds(ThenCampaignsAfter(0, AskedBy({.term = 4, .index = 8}))));
}

}  // namespace
}  // namespace invariants

#include "harness/run/expected.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <string_view>

#include "invariants/goal_needs.h"

namespace harness {
namespace {

using invariants::Milestone;

bool Misses(const Expected& expected, const invariants::Milestones& reached,
            Milestone milestone) {
  const auto missing = expected.Missing(reached);
  return std::find(missing.begin(), missing.end(), milestone) != missing.end();
}

TEST(Expected, IsMissingOnlyAfterManyActions) {
  const uint64_t many = ActionsFor(Milestone::kTransferDone);
  EXPECT_EQ(many, 10'000'000u);
  Expected expected;
  expected.Add(harness::Setup(), "random", many - 300);
  EXPECT_TRUE(expected.Missing({}).empty());
  expected.Add(harness::Setup(), "random", 299);
  EXPECT_TRUE(expected.Missing({}).empty()) << "too short a run for anything";
  expected.Add(harness::Setup(), "random", 300);
  EXPECT_TRUE(Misses(expected, {}, Milestone::kTransferDone));
}

TEST(Expected, IsNotMissingOnceItWasReached) {
  Expected expected;
  expected.Add(harness::Setup(), "random",
               ActionsFor(Milestone::kTransferAborted));
  invariants::Milestones reached;
  reached.Add(Milestone::kTransferDone);
  EXPECT_FALSE(Misses(expected, reached, Milestone::kTransferDone));
  EXPECT_TRUE(Misses(expected, reached, Milestone::kTransferAborted));
}

// Whatever the campaign, there is some number of actions for each.
TEST(Expected, EveryMilestoneIsMissedInSomeSetup) {
  harness::Setup limited;
  limited.spares = 1;
  limited.pre_vote = limited.check_quorum = 511;
  limited.max_inflight = 1;
  limited.max_inflight_bytes = limited.max_size_per_message = 60;
  limited.max_committed_size = limited.max_uncommitted_size = 60;
  harness::Setup leases = limited;
  leases.lease_reads = leases.max_skew = 1;
  leases.lease_margin = 2;
  harness::Setup late = limited;
  late.drive = 3;
  harness::Setup disk = limited;
  disk.drive = 4;
  Expected expected;
  for (const harness::Setup& setup : {limited, leases, late, disk}) {
    expected.Add(setup, "swarm", 1'000'000'000);
  }
  for (int run = 0; run < 20000; ++run) {
    expected.AddNode({}, ~invariants::Mechanisms{0}, "novelty", 2000);
    expected.AddNode({}, ~invariants::Mechanisms{0}, "pct", 2000);
    expected.AddNode({}, ~invariants::Mechanisms{0}, "episodes", 2000);
  }
  EXPECT_EQ(expected.Missing({}).size(), invariants::kMilestones);
}

bool AllowsWalk(const harness::Setup& setup, Milestone milestone) {
  return Allows(setup, "random", milestone);
}

TEST(Expected, DependsOnTheSetup) {
  harness::Setup setup;
  EXPECT_FALSE(AllowsWalk(setup, Milestone::kPreVoteGranted));
  setup.pre_vote = 7;
  EXPECT_TRUE(AllowsWalk(setup, Milestone::kPreVoteGranted));
  EXPECT_FALSE(AllowsWalk(setup, Milestone::kUnsyncedLost));
  EXPECT_TRUE(AllowsWalk(setup, Milestone::kReadByQuorum));
  setup.drive = 2;
  EXPECT_TRUE(AllowsWalk(setup, Milestone::kUnsyncedLost));
  EXPECT_FALSE(AllowsWalk(setup, Milestone::kReadByQuorum));
  EXPECT_FALSE(AllowsWalk(setup, Milestone::kProposalTooLarge));
  setup.max_uncommitted_size = 60;
  EXPECT_TRUE(AllowsWalk(setup, Milestone::kProposalTooLarge));
  setup.unlimited = 2;
  EXPECT_FALSE(AllowsWalk(setup, Milestone::kProposalTooLarge));
  setup.nodes = 1;
  EXPECT_FALSE(AllowsWalk(setup, Milestone::kPreVoteGranted));
  EXPECT_TRUE(AllowsWalk(setup, Milestone::kLeaderElected));
}

TEST(Expected, OfUnusualSetupsAsksOnlyWhatEveryClusterDoes) {
  harness::Setup slow;
  slow.election_tick = 1000;
  harness::Setup crowded;
  crowded.clients = crowded.keys = 16;
  for (const harness::Setup& setup : {slow, crowded}) {
    EXPECT_FALSE(AllowsWalk(setup, Milestone::kChangeRefused));
    EXPECT_TRUE(AllowsWalk(setup, Milestone::kLeaderElected));
  }
}

TEST(Expected, OfTheNodeAsksOnlyWhatAppliesAndWasMeasured) {
  namespace has = invariants::has;
  const auto misses = [](Milestone goal, invariants::Mechanisms mechanisms,
                         std::string_view strategy, int runs, uint64_t steps) {
    Expected expected;
    while (runs-- > 0) expected.AddNode({}, mechanisms, strategy, steps);
    return Misses(expected, {}, goal);
  };
  const invariants::Mechanisms whole = has::kPeers | has::kSnapshots;
  const invariants::Mechanisms chunks = whole | has::kChunks;
  const Milestone common = Milestone::kChunksFinished;
  EXPECT_TRUE(misses(common, chunks, "pct", 5000, 2000));
  EXPECT_FALSE(misses(common, chunks, "pct", 4999, 9000));
  EXPECT_FALSE(misses(common, chunks, "pct", 9000, 1999));
  EXPECT_FALSE(misses(common, whole, "pct", 5000, 2000));
  const Milestone rare = Milestone::kChunksResumed;
  EXPECT_TRUE(misses(rare, chunks, "episodes", 10000, 2000));
  EXPECT_FALSE(misses(rare, chunks, "episodes", 9999, 2000));
  EXPECT_FALSE(misses(rare, chunks, "pct", 10000, 2000));
}

TEST(Expected, RequiresACommonGoalAfter200RunsThatAreLikeTheMeasuredOnes) {
  const invariants::Milestones none;
  const auto misses = [](Milestone goal, int runs, bool is_node,
                         const invariants::Milestones* sample) {
    Expected expected;
    while (runs-- > 0) {
      is_node ? expected.AddNode({}, ~invariants::Mechanisms{0}, "random", 2000,
                                 sample)
              : expected.Add({}, "random", 2000, {}, sample);
    }
    return Misses(expected, {}, goal);
  };
  for (const bool is_node : {false, true}) {
    EXPECT_TRUE(misses(Milestone::kLeaderReelected, 200, is_node, &none));
    EXPECT_FALSE(misses(Milestone::kLeaderReelected, 199, is_node, &none));
    EXPECT_FALSE(misses(Milestone::kLeaderReelected, 200, is_node, nullptr));
    EXPECT_FALSE(misses(Milestone::kJointLeftByAnother, 200, is_node, &none));
  }
}

TEST(Expected, HasFewFalseAlarmsEvenIfEachShareIsHalfOfTheMeasuredOne) {
  EXPECT_LT(invariants::kMilestones * std::pow(0.9, kRunsForACommonGoal), 1e-6);
}

TEST(Expected, DependsOnTheStrategy) {
  EXPECT_TRUE(Allows({}, "turns", Milestone::kChangeRefused));
  EXPECT_FALSE(Allows({}, "timed", Milestone::kChangeRefused));
}

}  // namespace
}  // namespace harness

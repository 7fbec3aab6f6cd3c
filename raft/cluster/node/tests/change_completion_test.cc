// Node::Change returns once a quorum of the new voters has applied the change.
#include <gtest/gtest.h>

#include "raft/cluster/node/testing/stepped_cluster.h"
#include "raft/transport/node_messages.h"

namespace raft {
namespace {

using enum ConfChangeType;

bool IsApplied(const Ticket& ticket) {
  return ticket.times() == 1 && ticket.answer().outcome == Outcome::kApplied;
}

// Member 3 is removed. Member 1 leads, so the others forward.
class RemovalAt : public testing::TestWithParam<NodeId> {
 protected:
  Ticket Remove(ChangeWaivers waivers = {}) {
    return cluster_.Change(GetParam(), ChangeOf(kRemoveNode, 3), waivers);
  }

  SteppedCluster cluster_;
};

INSTANTIATE_TEST_SUITE_P(EachMember, RemovalAt, testing::Values(1, 2, 3));

TEST_P(RemovalAt, WaitsUntilTheNewQuorumHasAppliedIt) {
  cluster_.StallApply(2);
  const Ticket ticket = Remove();
  cluster_.Tick(3);
  EXPECT_EQ(ticket.times(), 0U);
  EXPECT_FALSE(cluster_.At(1).membership_complete);
  cluster_.StallApply(2, false);
  cluster_.Run();
  EXPECT_TRUE(IsApplied(ticket));
  EXPECT_TRUE(cluster_.At(1).membership_complete);
}

TEST_P(RemovalAt, WaitsUntilItsCommitIsDurable) {
  // Member 2 stores the entry, and its disk hangs before it learns the commit.
  const Index change = cluster_.At(1).applied + 1;
  bool hangs = true;
  cluster_.passes = [&](Message& one) {
    if (hangs && one.from == 2 && one.type == MessageType::kAppResp &&
        one.index == change) {
      cluster_.disk(2).Hold();
    }
    return true;
  };
  const Ticket ticket = Remove();
  cluster_.Tick(3);
  EXPECT_EQ(ticket.times(), 0U);
  hangs = false;
  cluster_.disk(2).Release();
  cluster_.Tick();
  EXPECT_TRUE(IsApplied(ticket));
}

TEST_P(RemovalAt, AlsoWaitsIfItIsRepeated) {
  cluster_.StallApply(2);
  const Ticket first = cluster_.Change(1, ChangeOf(kRemoveNode, 3));
  const Ticket again = Remove();
  cluster_.Tick(3);
  EXPECT_FALSE(IsApplied(first) || IsApplied(again));
}

TEST_P(RemovalAt, SurvivesTheLossOfItsMessagesAndANewLeader) {
  cluster_.passes = [](Message& one) { return !CompletionIn(one); };
  const Ticket ticket = Remove();
  EXPECT_EQ(ticket.times(), 0U);
  ASSERT_TRUE(IsApplied(cluster_.Transfer(1, 2)));
  cluster_.Isolate(kNone);
  cluster_.Tick(2);
  EXPECT_TRUE(IsApplied(ticket));
}

TEST_P(RemovalAt, DoesNotWaitForALeaderThatDoesNotCount) {
  cluster_.passes = [](Message& one) {
    if (one.type == MessageType::kHeartbeat) {
      HeartbeatFields fields = HeartbeatFieldsIn(one);
      fields.completes_changes = false;
      SetFields(fields, one);
    }
    return !CompletionIn(one);
  };
  cluster_.Tick(3);
  const Ticket ticket = Remove();
  cluster_.Tick(3);
  EXPECT_TRUE(IsApplied(ticket));
}

TEST(ChangeCompletion, AWaivedChangeReturnsWhenItIsApplied) {
  SteppedCluster cluster;
  cluster.StallApply(2);
  EXPECT_TRUE(IsApplied(
      cluster.Change(1, ChangeOf(kRemoveNode, 3), {.may_lose_quorum = true})));
}

TEST(ChangeCompletion, OnlyAnExplicitJointChangeReturnsWhileJoint) {
  for (const bool is_explicit : {false, true}) {
    SteppedCluster cluster;
    ConfChangeV2 change;
    change.changes = {{kRemoveNode, 3}, {kAddLearnerNode, 4}};
    if (is_explicit) change.transition = ConfChangeTransition::kJointExplicit;
    // The followers get the change, but not the entry that leaves it.
    cluster.passes = [](Message& one) {
      return one.entries.empty() || !one.entries.back().data.empty();
    };
    const Ticket ticket = cluster.Change(1, change);
    cluster.Tick(3);
    EXPECT_EQ(IsApplied(ticket), is_explicit);
    EXPECT_FALSE(cluster.At(1).membership_complete);
    cluster.Isolate(kNone);
    cluster.Tick(3);
    EXPECT_TRUE(IsApplied(is_explicit ? cluster.Change(1, {}) : ticket));
    EXPECT_TRUE(cluster.At(1).membership_complete);
  }
}

}  // namespace
}  // namespace raft

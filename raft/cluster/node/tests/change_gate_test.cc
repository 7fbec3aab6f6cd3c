// Node::Change keeps a quorum, and promotes no learner that lags.
#include <gtest/gtest.h>

#include <string>

#include "raft/cluster/node/testing/stepped_cluster.h"

namespace raft {
namespace {

using enum ConfChangeType;

constexpr ChangeWaivers kAnyQuorum = {.may_lose_quorum = true};
constexpr ChangeWaivers kAnyLearner = {.may_promote_lagging_learner = true};

// Returns "applied", or the reason for the refusal.
std::string Try(SteppedCluster& cluster, NodeId at, const ConfChangeV2& change,
                ChangeWaivers waivers = {}) {
  const Ticket ticket = cluster.Change(at, change, waivers);
  for (uint64_t i = 0; i < 2 * kElection && ticket.times() == 0; ++i) {
    cluster.Tick();
  }
  const Answer answer = ticket.answer();
  if (answer.outcome == Outcome::kApplied) return "applied";
  EXPECT_EQ(answer.outcome, Outcome::kRefused);
  EXPECT_EQ(answer.reason, Reason::kRejected);
  return answer.detail;
}

// Node 1 leads, so node 2 forwards.
class ChangeAt : public testing::TestWithParam<NodeId> {
 protected:
  std::string Do(ConfChangeType type, NodeId id, ChangeWaivers waivers = {}) {
    return Try(cluster_, GetParam(), ChangeOf(type, id), waivers);
  }

  SteppedCluster cluster_;
};

INSTANTIATE_TEST_SUITE_P(LeaderAndFollower, ChangeAt, testing::Values(1, 2));

TEST_P(ChangeAt, NeedsNoTickInAHealthyCluster) {
  EXPECT_EQ(
      cluster_.Change(GetParam(), ChangeOf(kRemoveNode, 3)).answer().outcome,
      Outcome::kApplied);
}

TEST_P(ChangeAt, KeepsTheQuorumAlsoIfAMemberHasJustFailed) {
  cluster_.Isolate(3);
  for (const ConfChangeType type : {kRemoveNode, kAddLearnerNode}) {
    for (const NodeId live : {1, 2}) {
      EXPECT_TRUE(
          Do(type, live).ends_with("2 of 2 voters needed, 1 reachable"));
    }
  }
  EXPECT_TRUE(Do(kAddNode, 4).ends_with("3 of 4 voters needed, 2 reachable"));
  EXPECT_EQ(cluster_.Propose(1, "x").answer().outcome, Outcome::kApplied);
  EXPECT_EQ(Do(kAddLearnerNode, 4), "applied");
  EXPECT_EQ(Do(kUpdateNode, 2), "applied");
  EXPECT_EQ(Do(kRemoveNode, 3), "applied");
}

TEST_P(ChangeAt, ChecksTheNewHalfOfAJointMembership) {
  ConfChangeV2 change;
  change.changes = {{kAddNode, 4}, {kAddNode, 5}, {kRemoveNode, 3}};
  EXPECT_TRUE(Try(cluster_, GetParam(), change).contains("lose the quorum"));
  change.changes.pop_back();
  EXPECT_EQ(Try(cluster_, GetParam(), change), "applied");
}

TEST_P(ChangeAt, GivesUpTheQuorumOnlyIfThatCheckIsWaived) {
  cluster_.Isolate(3);
  EXPECT_TRUE(Do(kAddNode, 4, kAnyLearner).contains("lose the quorum"));
  EXPECT_EQ(Do(kAddNode, 4, kAnyQuorum), "applied");
}

TEST_P(ChangeAt, PromotesALearnerOnlyIfItHasCaughtUp) {
  ASSERT_EQ(Do(kAddLearnerNode, 3), "applied");
  cluster_.passes = [](Message& one) {
    return one.to != 3 || one.type != MessageType::kApp;
  };
  cluster_.Propose(1, "x");
  EXPECT_TRUE(Do(kAddNode, 3).contains("learner 3 has not caught up"));
  EXPECT_TRUE(Do(kAddNode, 3, kAnyQuorum).contains("has not caught up"));
  const Ticket waiting = cluster_.Change(GetParam(), ChangeOf(kAddNode, 3));
  cluster_.Isolate(kNone);
  cluster_.Tick(3);
  EXPECT_EQ(waiting.answer().outcome, Outcome::kApplied);
}

TEST_P(ChangeAt, PromotesAnUnreachableLearnerOnlyIfThatCheckIsWaived) {
  ASSERT_EQ(Do(kAddLearnerNode, 3), "applied");
  cluster_.undialed = 3;
  EXPECT_TRUE(Do(kAddNode, 3).contains("not reachable"));
  cluster_.undialed = kNone;
  cluster_.Isolate(3);
  EXPECT_TRUE(Do(kAddNode, 3).contains("not reachable"));
  EXPECT_EQ(Do(kAddNode, 3, kAnyLearner), "applied");
}

TEST_P(ChangeAt, IsBusyWhileAnotherChangeWaits) {
  cluster_.Isolate(3);
  const Ticket first = cluster_.Change(GetParam(), ChangeOf(kAddNode, 4));
  const Ticket second = cluster_.Change(GetParam(), ChangeOf(kRemoveNode, 3));
  EXPECT_EQ(first.times(), 0U);
  EXPECT_EQ(second.answer().reason, Reason::kBusy);
}

TEST_P(ChangeAt, IsRefusedIfTheLeaderChangesWhileItWaits) {
  cluster_.Isolate(3);
  const Ticket waiting = cluster_.Change(GetParam(), ChangeOf(kAddNode, 4));
  cluster_.Transfer(1, 2);
  EXPECT_EQ(waiting.answer().outcome, Outcome::kRefused);
  EXPECT_EQ(waiting.answer().reason, Reason::kNoLeader);
}

TEST_P(ChangeAt, GivesUpAHealthyVoterOnlyIfAHealthyQuorumRemains) {
  cluster_.disk(3).SetFull(true);
  cluster_.Tick(2);
  EXPECT_TRUE(Do(kRemoveNode, 2).contains("give up the healthy voter 2"));
  cluster_.disk(2).SetFull(true);
  cluster_.Tick(2);
  EXPECT_EQ(Do(kRemoveNode, 3), "applied");
}

TEST_P(ChangeAt, TransfersTheLeadershipBeforeTheLeaderIsRemoved) {
  const Term term = cluster_.At(1).term;
  const Ticket ticket = cluster_.Change(GetParam(), ChangeOf(kRemoveNode, 1));
  ASSERT_EQ(ticket.times(), 1U) << "it needs no election timeout";
  EXPECT_EQ(ticket.answer().outcome, Outcome::kApplied);
  EXPECT_TRUE(cluster_.Leads(2) || cluster_.Leads(3));
  EXPECT_EQ(cluster_.At(2).term, term + 1);
}

TEST_P(ChangeAt, RemovesTheLeaderAlsoIfTheTransferFails) {
  cluster_.passes = [](Message& one) {
    return one.type != MessageType::kTimeoutNow;
  };
  const Ticket ticket = cluster_.Change(GetParam(), ChangeOf(kRemoveNode, 1));
  cluster_.Tick(6 * kElection);
  ASSERT_EQ(ticket.times(), 1U);
  EXPECT_EQ(ticket.answer().outcome, Outcome::kApplied);
}

TEST(ChangeGate, AChangeThatHasTimedOutIsNeverMade) {
  SteppedCluster cluster;
  cluster.Isolate(3);
  Ticket ticket;
  cluster.node(1).Change(ChangeOf(kRemoveNode, 2), 2, ticket.TakeDone());
  cluster.Tick(2);
  EXPECT_EQ(ticket.answer().outcome, Outcome::kRefused);
  cluster.Isolate(kNone);
  cluster.Tick(kElection);
  EXPECT_EQ(Try(cluster, 2, ChangeOf(kRemoveNode, 3)), "applied");
}

TEST(ChangeGate, ASingleVoterNeedsAWaiverForASecondThatIsNotReady) {
  SteppedCluster cluster;
  ASSERT_EQ(Try(cluster, 1, ChangeOf(kRemoveNode, 2)), "applied");
  ASSERT_EQ(Try(cluster, 1, ChangeOf(kAddLearnerNode, 3)), "applied");
  cluster.Isolate(3);
  EXPECT_TRUE(Try(cluster, 1, ChangeOf(kAddNode, 3), kAnyLearner)
                  .contains("lose the quorum"));
  EXPECT_TRUE(
      Try(cluster, 1, ChangeOf(kAddNode, 4)).contains("lose the quorum"));
  EXPECT_EQ(Try(cluster, 1, ChangeOf(kAddNode, 4), kAnyQuorum), "applied");
}

TEST(ChangeGate, BesideEtcdAFollowerJudgesByItsOwnConnections) {
  SteppedCluster cluster(
      [](NodeOptions& options, auto&) { options.old_changes = true; });
  cluster.undialed = 3;
  EXPECT_TRUE(
      Try(cluster, 2, ChangeOf(kRemoveNode, 1)).contains("lose the quorum"));
  cluster.Isolate(3);
  EXPECT_EQ(Try(cluster, 2, ChangeOf(kAddNode, 4), kAnyQuorum), "applied");
}

}  // namespace
}  // namespace raft

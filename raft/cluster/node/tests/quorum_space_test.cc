// The leader admits only what a quorum can store, and keeps sick members from
// leading.
#include <gtest/gtest.h>

#include "raft/cluster/node/testing/stepped_cluster.h"

namespace raft {
namespace {

class QuorumSpace : public testing::Test {
 protected:
  void Fill(NodeId id, bool full = true) {
    cluster_.disk(id).SetFull(full);
    cluster_.Tick(2);
  }
  Answer Write(NodeId at) { return cluster_.Propose(at, "x").answer(); }

  SteppedCluster cluster_;
};

TEST_F(QuorumSpace, WritesNeedAQuorumThatReportsNoLackOfSpace) {
  Fill(3);
  EXPECT_EQ(Write(1).outcome, Outcome::kApplied);
  Fill(2);
  const Answer answer = Write(1);
  EXPECT_EQ(answer.reason, Reason::kNoSpace);
  EXPECT_TRUE(answer.detail.contains("low on it: 2, 3")) << answer.detail;
  EXPECT_TRUE(cluster_.At(1).complaint.contains("no quorum has free disk"));
  Fill(2, false);
  EXPECT_EQ(Write(1).outcome, Outcome::kApplied);
}

TEST_F(QuorumSpace, ASilentVoterIsNoPartOfThatQuorum) {
  Fill(3);
  cluster_.Isolate(2);
  cluster_.Tick(kElection + 2);
  EXPECT_EQ(Write(1).outcome, Outcome::kRefused);
}

TEST_F(QuorumSpace, AVoterWithAHungDiskIsNoPartOfThatQuorum) {
  Fill(3);
  cluster_.disk(2).Hold();
  EXPECT_EQ(Write(1).outcome, Outcome::kApplied);
  cluster_.Tick(2 * kElection);
  EXPECT_EQ(Write(1).outcome, Outcome::kRefused);
}

TEST_F(QuorumSpace, ANewLeaderKnowsItFromTheVotes) {
  cluster_.disk(1).SetFull(true);
  cluster_.disk(3).SetFull(true);
  cluster_.passes = [](Message& one) {
    return one.type != MessageType::kHeartbeatResp;
  };
  ASSERT_EQ(cluster_.Transfer(1, 2).answer().outcome, Outcome::kApplied);
  EXPECT_EQ(Write(2).outcome, Outcome::kRefused);
}

TEST_F(QuorumSpace, NoTransferGoesToASickMember) {
  Fill(3);
  for (const NodeId at : {1, 2, 3}) {
    const Ticket ticket = cluster_.Transfer(at, 3);
    cluster_.Tick(kElection + 1);
    EXPECT_TRUE(cluster_.Leads(1));
    if (at == 1) EXPECT_TRUE(ticket.answer().detail.contains("full disk"));
  }
  Fill(3, false);
  EXPECT_EQ(cluster_.Transfer(1, 3).answer().outcome, Outcome::kApplied);
}

}  // namespace
}  // namespace raft

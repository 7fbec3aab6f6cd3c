// Regression traces as scenarios. Each fails on the mutant that has its name.
#include <gtest/gtest.h>

#include "harness/scenario/test_cluster.h"

namespace {

using enum raft::MessageType;

TEST(Regression, RestartForgetsTheVote) {
  harness::TestCluster cluster;
  // Nodes 1 and 3 campaign in the same term, and node 2 hears node 1 first.
  cluster.Hold({.type = kApp});
  const auto rival = cluster.Hold({.from = 3, .type = kVote});
  cluster.Timeout(3);
  cluster.Elect(1);
  // Its vote must survive a restart.
  cluster.Crash(2);
  cluster.Restart(2);
  cluster.Release(rival);
  EXPECT_NE(cluster.Status(3).role, raft::Role::kLeader);
}

TEST(Regression, ReadsBeforeItsFirstCommit) {
  harness::TestCluster cluster;
  cluster.Elect(1);
  // A write is acknowledged, but no follower learns that it is committed.
  const auto acks = cluster.Hold({.to = 1, .type = kAppResp});
  const auto write = cluster.StartWrite(1, "x");
  cluster.Isolate(1);
  cluster.Release(acks);
  const auto value = cluster.Await(write);
  // The next leader has a stale commit index until it commits in its own term.
  const auto appends = cluster.Hold({.from = 2, .type = kApp});
  cluster.Elect(2);
  const auto read = cluster.StartRead(2, "x");
  cluster.Release(appends);
  EXPECT_EQ(cluster.Await(read), value);
}

TEST(Regression, JointCommitAsksTheNewHalfOnly) {
  harness::TestCluster cluster;
  cluster.Elect(1);
  // Only the leader learns that the joint membership is committed.
  const auto acks = cluster.Hold({.to = 1, .type = kAppResp});
  cluster.StartReconfigure({1});
  cluster.Isolate(1);
  cluster.Release(acks);
  // It is a majority of the new voters, but the old ones can still elect
  // another.
  cluster.StartWrite(1, "x");
  cluster.Elect(2);
}

TEST(Regression, NodeTriesOnlyTwoSuccessors) {
  // Without forwarding, no transfer precedes the leader's removal.
  harness::TestCluster cluster(
      {.nodes = 4,
       .set = {"drive=node", "identity=off", "no_proposal_forwarding=all"}});
  cluster.Elect(1);
  cluster.EnterJoint({4});
  // The followers apply a change that leaves node 4 as the only voter. The
  // leader's disk hangs, so it still takes nodes 2 and 3 for successors.
  cluster.Try("leave node=1");
  cluster.ExpectRecovery({.hung_disk = {1}});
}

TEST(Regression, NodeJoinsASentRead) {
  harness::TestCluster cluster({.set = {"drive=node"}});
  cluster.Elect(1);
  // The leader confirms a read of node 3, but its response is delayed.
  const auto confirmation = cluster.Hold({.to = 3, .type = kReadIndexResp});
  cluster.StartRead(3, "x");
  // Meanwhile, a write completes without node 3.
  const auto appends = cluster.Hold({.to = 3, .type = kApp});
  const auto value = cluster.Write(1, "x");
  // The old confirmation must not serve a read that begins after that write.
  const auto read = cluster.StartRead(3, "x");
  cluster.Release(confirmation);
  cluster.Release(appends);
  EXPECT_EQ(cluster.Await(read), value);
}

}  // namespace

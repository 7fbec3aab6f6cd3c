// Elections without pre-vote, in which the first candidate cannot win.
#include <gtest/gtest.h>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/types.h"

// clang-tidy 19 overlooks the calls that change these tests' variables.
// NOLINTBEGIN(misc-const-correctness)
namespace raft {
namespace {

// Node 1 misses an entry, and the leader stops. Returns the other follower.
NodeId LeaveUnequalLogs(TestCluster& cluster) {
  cluster.network().Cut(1);
  cluster.Stop(1);
  const NodeId leader = cluster.Leader();
  Ticket write;
  cluster.node(leader).Propose(Payload("x"), kUnlimited, write.TakeDone());
  EXPECT_EQ(cluster.Wait(write).outcome, Outcome::kApplied);
  cluster.Stop(leader);
  cluster.Start(1);
  cluster.network().Cut(1, false);
  return leader == 2 ? 3 : 2;
}

bool LeadsWithin(TestCluster& cluster, NodeId id, uint64_t ticks) {
  cluster.Tick(ticks);
  return cluster.node(id).GetGlance().soft_state.role == Role::kLeader;
}

TEST(CampaignTimer, ARejectedCandidateWithAShorterTimeoutDoesNotBlockOthers) {
  constexpr uint64_t kLong = 4 * kElection;
  TestCluster cluster(3, [](NodeOptions& options) {
    options.config.pre_vote = false;
    options.config.election_tick = options.config.id == 1 ? kElection : kLong;
  });
  const NodeId ahead = LeaveUnequalLogs(cluster);
  EXPECT_TRUE(LeadsWithin(cluster, ahead, 8 * kLong));
}

TEST(CampaignTimer, ARejectedCandidateDoesNotBlockAMemberWithAFullDisk) {
  TestCluster cluster(
      3, [](NodeOptions& options) { options.config.pre_vote = false; });
  const NodeId ahead = LeaveUnequalLogs(cluster);
  cluster.disk(ahead).SetFull(true);
  EXPECT_FALSE(LeadsWithin(cluster, ahead, (2 * kElection) - 2));
  EXPECT_TRUE(LeadsWithin(cluster, ahead, 12 * kElection));
}

}  // namespace
}  // namespace raft
// NOLINTEND(misc-const-correctness)

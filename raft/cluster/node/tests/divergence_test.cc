// Members report different states and impossible messages.
#include <gtest/gtest.h>

#include <vector>

#include "raft/cluster/node/testing/stepped_cluster.h"

namespace raft {
namespace {

class Digests : public testing::Test {
 protected:
  using Ids = std::vector<NodeId>;

  void Diverge() {
    cluster_.machine(3).keeps_commands = false;
    cluster_.Propose(1, "lost on node 3");
    cluster_.machine(3).keeps_commands = true;
  }

  SteppedCluster cluster_{[](NodeOptions&, IndexedListMachine& machine) {
    machine.digest_scheme = 1;
  }};
};

TEST_F(Digests, BothSidesReportADifferenceAndGoOn) {
  cluster_.Tick(12 * kElection);
  EXPECT_GT(cluster_.At(1).divergence.digests_compared, 0U);
  EXPECT_EQ(cluster_.At(1).complaint, "");
  Diverge();
  cluster_.Tick(12 * kElection);
  EXPECT_EQ(cluster_.At(1).divergence.peers, Ids({3}));
  EXPECT_EQ(cluster_.At(3).divergence.peers, Ids({1, 2}));
  EXPECT_TRUE(cluster_.At(2).complaint.contains("keep all data directories"));
  EXPECT_EQ(cluster_.Propose(3, "more").answer().outcome, Outcome::kApplied);
}

TEST_F(Digests, AStoppedNodeKeepsItsCountsAndTheDifference) {
  Diverge();
  cluster_.Tick(12 * kElection);
  const uint64_t compared = cluster_.At(1).divergence.digests_compared;
  ASSERT_TRUE(cluster_.node(1).Stop().has_value());
  EXPECT_TRUE(cluster_.At(1).stopped);
  EXPECT_EQ(cluster_.At(1).divergence.digests_compared, compared);
  EXPECT_EQ(cluster_.At(1).divergence.peers, Ids({3}));
}

TEST_F(Digests, AMemberThatLagsFarIsCompared) {
  Diverge();
  for (int i = 0; i < 3000; ++i) {
    if (i == 1100) cluster_.StallApply(3);
    cluster_.Propose(1, "x");
  }
  cluster_.Tick(12 * kElection);
  EXPECT_EQ(cluster_.At(3).divergence.peers, Ids({1, 2}));
  cluster_.StallApply(3, false);
}

TEST_F(Digests, OtherSchemesAreNotCompared) {
  cluster_.machine(3).digest_scheme = 2;
  Diverge();
  cluster_.Tick(12 * kElection);
  EXPECT_EQ(cluster_.At(1).complaint + cluster_.At(3).complaint, "");
}

TEST(ImpossibleAcknowledgement, IsReported) {
  SteppedCluster cluster;
  cluster.Deliver({{.type = MessageType::kAppResp,
                    .to = 1,
                    .from = 2,
                    .term = cluster.At(1).term,
                    .index = 1000}});
  cluster.Tick();
  EXPECT_EQ(cluster.At(1).divergence.impossible_messages, 1U);
  EXPECT_TRUE(cluster.At(1).complaint.contains("member 2 sent an impossible"));
}

}  // namespace

}  // namespace raft

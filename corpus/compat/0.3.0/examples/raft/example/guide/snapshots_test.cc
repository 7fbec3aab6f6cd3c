// Logs that do not grow for ever, and members that need what is gone.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "raft/example/guide/cluster.h"
#include "raft/example/guide/member.h"
#include "raft/types.h"

namespace guide {
namespace {

class SnapshotsTest : public ::testing::Test {
 protected:
  void Write(int count) {
    for (int i = 0; i < count; ++i) {
      cluster_[leader_].node().Propose(raft::Payload("x")).value();
      cluster_.Settle();
    }
  }

  Cluster cluster_{3};
  raft::NodeId leader_ = cluster_.AwaitLeader();
};

TEST_F(SnapshotsTest, AFollowerThatIsBehindGetsTheSnapshot) {
  const raft::NodeId late = leader_ % 3 + 1;
  cluster_.CutOff(late);
  Write(20);
  cluster_[leader_].Compact(/*keep=*/5);
  ASSERT_LT(cluster_.disk(late).LastIndex() + 1,
            cluster_.disk(leader_).FirstIndex());
  cluster_.Heal(late);
  cluster_.Pass(30);
  EXPECT_EQ(cluster_[late].commands(), std::vector<std::string>(20, "x"));
  EXPECT_GT(cluster_.disk(late).FirstIndex(), 1u);
}

// Without the last entries each follower that missed a message would need the
// snapshot.
TEST_F(SnapshotsTest, AFollowerThatLagsALittleNeedsNone) {
  const raft::NodeId late = leader_ % 3 + 1;
  Write(20);
  cluster_.CutOff(late);
  Write(3);
  cluster_[leader_].Compact(/*keep=*/5);
  cluster_.Heal(late);
  cluster_.Pass(30);
  EXPECT_EQ(cluster_[late].commands(), std::vector<std::string>(23, "x"));
  EXPECT_EQ(cluster_.disk(late).FirstIndex(), 1u);
}

}  // namespace
}  // namespace guide

#include "raft/cluster/node/promotion.h"

#include <gtest/gtest.h>

#include "raft/base/error.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/raw_node.h"
#include "raft/types.h"

// clang-tidy 19 overlooks the calls that change these tests' variables.
// NOLINTBEGIN(misc-const-correctness)
namespace raft {
namespace {

Status StatusAt(TestCluster& cluster, NodeId id) {
  return cluster.node(id).GetStatus().value_or(Status());
}

TEST(Promotion, IsRefusedUntilTheLearnerHasTheCommittedEntries) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  Ticket added;
  cluster.node(leader).Change(ChangeOf(ConfChangeType::kAddLearnerNode, 4),
                              kUnlimited / 2, added.TakeDone());
  ASSERT_EQ(cluster.Wait(added).outcome, Outcome::kApplied);
  const Status before = StatusAt(cluster, leader);
  const Index committed = before.hard_state.commit;
  const Result<void> early = CheckPromotion(before, 4, committed);
  ASSERT_FALSE(early.has_value());
  EXPECT_EQ(early.error().code, ErrorCode::kUnavailable);

  cluster.Start(4, /*founds=*/false);
  ASSERT_TRUE(cluster.Until([&] {
    return CheckPromotion(StatusAt(cluster, cluster.Leader()), 4, committed)
        .has_value();
  }));
  EXPECT_GE(StatusAt(cluster, cluster.Leader()).progress.Find(4)->match,
            committed);
  const Status after = StatusAt(cluster, cluster.Leader());
  EXPECT_TRUE(CheckPromotion(after, 4, committed, /*can_dial=*/true));
  EXPECT_FALSE(CheckPromotion(after, 4, committed, /*can_dial=*/false));
}

TEST(Promotion, NeedsTheLeadersStatusAndALearner) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  const NodeId follower = 1 + (leader % 3);
  const auto code = [&](NodeId at, NodeId learner) {
    const Result<void> checked =
        CheckPromotion(StatusAt(cluster, at), learner, 0);
    return checked ? ErrorCode::kUnavailable : checked.error().code;
  };
  EXPECT_EQ(code(follower, leader), ErrorCode::kBadState);
  EXPECT_EQ(code(leader, follower), ErrorCode::kBadState);
  EXPECT_EQ(code(leader, 9), ErrorCode::kBadState);
}

}  // namespace
}  // namespace raft
// NOLINTEND(misc-const-correctness)

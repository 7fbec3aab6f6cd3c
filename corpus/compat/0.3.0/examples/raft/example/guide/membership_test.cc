// Members that come and go.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/example/guide/cluster.h"
#include "raft/example/guide/member.h"
#include "raft/raw_node.h"
#include "raft/tracker/progress.h"
#include "raft/types.h"

namespace guide {
namespace {

using enum raft::ConfChangeType;

class MembershipTest : public ::testing::Test {
 protected:
  void Change(raft::ConfChangeType type, raft::NodeId id) {
    const raft::ConfChange change{.type = type, .node_id = id};
    cluster_[leader_].node().ProposeConfChange(change).value();
    cluster_.Settle();
  }
  // True if the leader knows that `id` has its whole log.
  bool HasAll(raft::NodeId id) {
    const raft::Status status = cluster_[leader_].node().GetStatus();
    return status.progress.Find(id)->match ==
           cluster_.disk(leader_).LastIndex();
  }

  Cluster cluster_{3};
  raft::NodeId leader_ = cluster_.AwaitLeader();
};

TEST_F(MembershipTest, ANewMemberLearnsBeforeItVotes) {
  for (int i = 0; i < 10; ++i) {
    cluster_[leader_].node().Propose(raft::Payload("x")).value();
  }
  cluster_.Settle();

  cluster_.Start(4);           // With an empty disk, and without Bootstrap.
  Change(kAddLearnerNode, 4);  // It is sent the log, and counts for nothing.
  while (!HasAll(4)) cluster_.Pass(1);
  Change(kAddNode, 4);  // Now a majority is three of four.

  cluster_.Pass(1);
  EXPECT_EQ(cluster_[4].commands(), std::vector<std::string>(10, "x"));
  EXPECT_EQ(cluster_[leader_].driver().conf_state().voters,
            (raft::IdList{1, 2, 3, 4}));
}

TEST_F(MembershipTest, OneChangeAtATime) {
  raft::RawNode& node = cluster_[leader_].node();
  const raft::ConfChange four{.type = kAddLearnerNode, .node_id = 4};
  const raft::ConfChange five{.type = kAddLearnerNode, .node_id = 5};
  node.ProposeConfChange(four).value();
  node.ProposeConfChange(five).value();  // Becomes an empty entry.
  cluster_.Settle();
  EXPECT_EQ(cluster_[leader_].driver().conf_state().learners,
            (raft::IdList{4}));
  // The first one is applied.
  node.ProposeConfChange(five).value();
  cluster_.Settle();
  EXPECT_EQ(cluster_[leader_].driver().conf_state().learners,
            (raft::IdList{4, 5}));
}

TEST_F(MembershipTest, WhatCannotBeMadeFailsOnAllMembers) {
  const raft::NodeId other = leader_ % 3 + 1;
  const raft::NodeId third = other % 3 + 1;
  Change(kRemoveNode, other);
  Change(kRemoveNode, third);
  Change(kRemoveNode, leader_);
  EXPECT_EQ(cluster_[leader_].refusals(),
            std::vector<std::string>{"removed all voters"});
  EXPECT_TRUE(cluster_[leader_].leads());
}

}  // namespace
}  // namespace guide

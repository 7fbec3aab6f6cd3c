// What a follower does with the requests of its own application.
#include <gtest/gtest.h>

#include <vector>

#include "raft/base/payload.h"
#include "raft/behaviour/cluster.h"
#include "raft/types.h"

namespace raft::behaviour {
namespace {

class FollowerRequests : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(
        node_.Step(MessageOf(MessageType::kHeartbeat, 2, 1, 4)).has_value());
    node_.TakeSent();
  }

  Node node_{ConfigOf(1), {.members = Voters(3)}};
};

TEST_F(FollowerRequests, ForgettingTheLeaderKeepsTheTerm) {
  ASSERT_EQ(node_.core().lead(), 2U);
  node_->ForgetLeader();
  EXPECT_EQ(node_.core().lead(), kNone);
  EXPECT_EQ(node_.core().term(), 4U);
}

// A delayed transfer must not depose the leader of a later term.
TEST_F(FollowerRequests, OnlyAForwardedTransferHasATerm) {
  ASSERT_TRUE(node_->Propose(Payload("write")).has_value());
  node_->ReadIndex(Payload("read"));
  node_->TransferLeader(3);
  node_.Settle();
  std::vector<Term> terms;
  for (const Message& message : node_.TakeSent()) terms.push_back(message.term);
  EXPECT_EQ(terms, (std::vector<Term>{0, 0, 4}));
}

}  // namespace
}  // namespace raft::behaviour

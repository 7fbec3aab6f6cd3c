// Proposals that a follower forwards to a leader that refuses them or fails.
#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <string_view>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/types.h"

namespace raft {
namespace {

constexpr uint64_t kNoDeadline = 1'000'000;

class Forwarding : public ::testing::Test {
 protected:
  Forwarding() {
    EXPECT_TRUE(cluster_.Until(
        [this] { return follower().GetGlance().soft_state.lead == leader_; }));
  }

  void Adapt(NodeOptions& options) {
    options.config.disable_proposal_forwarding = false;
    options.delivers_at_most_once = true;
    options.admit = [this, id = options.config.id](
                        std::string_view, const LogLoad&) -> Result<void> {
      if (id != full_) return {};
      return Fail(ErrorCode::kIo, "the disk is full");
    };
  }
  Node& follower() { return cluster_.node(leader_ % 3 + 1); }
  Answer Forward(std::string_view command) {
    Ticket put;
    follower().Propose(Payload(command), kNoDeadline, put.TakeDone());
    return cluster_.Wait(put);
  }

  std::atomic<NodeId> full_ = kNone;
  TestCluster cluster_{3, [this](NodeOptions& options) { Adapt(options); }};
  const NodeId leader_ = cluster_.Leader();
};

TEST_F(Forwarding, ALostProposalEndsOnceANewLeaderCommitsAndIsNotSentAgain) {
  cluster_.Stop(leader_);
  const Answer answer = Forward("x");
  EXPECT_EQ(answer.outcome, Outcome::kUnknown);
  EXPECT_EQ(answer.reason, Reason::kOvertaken);
  EXPECT_EQ(cluster_.Converge(), "");
}

TEST_F(Forwarding, ALostIdempotentProposalIsSentAgain) {
  cluster_.Stop(leader_);
  // One of the two becomes the leader.
  Ticket first;
  Ticket second;
  follower().ProposeIdempotent(Payload("x"), kNoDeadline, first.TakeDone());
  cluster_.node((leader_ + 1) % 3 + 1)
      .ProposeIdempotent(Payload("y"), kNoDeadline, second.TakeDone());
  EXPECT_EQ(cluster_.Wait(first).outcome, Outcome::kApplied);
  EXPECT_EQ(cluster_.Wait(second).outcome, Outcome::kApplied);
  const std::string state = cluster_.Converge();
  EXPECT_TRUE(state.contains('x') && state.contains('y')) << state;
}

TEST_F(Forwarding, TheLeadersRefusalReachesTheCaller) {
  full_ = leader_;
  const Answer answer = Forward("x");
  EXPECT_EQ(answer.outcome, Outcome::kRefused);
  EXPECT_EQ(answer.reason, Reason::kNoSpace);
  EXPECT_TRUE(answer.detail.ends_with("the disk is full")) << answer.detail;
  full_ = kNone;
  EXPECT_EQ(Forward("x").outcome, Outcome::kApplied);
  EXPECT_EQ(cluster_.Converge(), "x\n");
}

TEST_F(Forwarding, AProposalDuringATransferIsRefusedAsBusy) {
  const NodeId target = (leader_ + 1) % 3 + 1;
  cluster_.network().Cut(target);
  cluster_.node(leader_).Transfer(target, kElection, [](Answer&&) {});
  ASSERT_TRUE(cluster_.node(leader_).GetStatus());
  Ticket put;
  follower().Propose(Payload("x"), kNoDeadline, put.TakeDone());
  const Answer answer = cluster_.Wait(put);
  EXPECT_EQ(answer.outcome, Outcome::kRefused);
  EXPECT_EQ(answer.reason, Reason::kBusy);
}

TEST(ForwardedCommands, AreRefusedIfTheyExceedTheLeadersLimit) {
  TestCluster cluster(3, [](NodeOptions& options) {
    options.config.disable_proposal_forwarding = false;
    options.delivers_at_most_once = true;
    options.command_bytes_max = 10 * options.config.id;
  });
  Ticket transfer;
  cluster.node(cluster.Leader()).Transfer(1, kNoDeadline, transfer.TakeDone());
  ASSERT_TRUE(cluster.Until(
      [&] { return cluster.node(3).GetGlance().soft_state.lead == 1; }));
  const auto forward = [&](size_t bytes) {
    Ticket put;
    cluster.node(3).Propose(Payload(std::string(bytes, 'x')), kNoDeadline,
                            put.TakeDone());
    return cluster.Wait(put);
  };
  EXPECT_EQ(forward(10).outcome, Outcome::kApplied);
  const Answer answer = forward(11);
  EXPECT_EQ(answer.outcome, Outcome::kRefused);
  EXPECT_EQ(answer.reason, Reason::kRejected);
}

}  // namespace
}  // namespace raft

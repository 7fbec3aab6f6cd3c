// A hung, absent or unfit member does not hold up the others.
#include <gtest/gtest.h>

#include <cstdint>

#include "raft/cluster/node/testing/stepped_cluster.h"
#include "raft/transport/node_messages.h"

namespace raft {
namespace {

TEST(StalledApply, TheLeaderComplainsAndYieldsOnlyToAVoterThatIsPastTheEntry) {
  SteppedCluster cluster;
  for (const NodeId id : {1, 2, 3}) cluster.StallApply(id);
  cluster.Propose(1, "x");
  cluster.Tick(3 * kElection);
  EXPECT_EQ(cluster.At(1).complaint, "");
  cluster.Tick();
  EXPECT_TRUE(cluster.At(1).complaint.contains("no progress after entry"));
  // A follower that has just restarted is healthy, but not past the entry.
  cluster.Restart(2);
  cluster.StallApply(2);
  cluster.Tick(5);
  const Index last = cluster.At(1).last;
  cluster.Propose(1, "y");
  EXPECT_EQ(cluster.At(1).last, last + 1) << "no transfer is in progress";
  cluster.StallApply(3, false);
  cluster.Tick(3);
  EXPECT_TRUE(cluster.Leads(3));
  cluster.StallApply(1, false);
  cluster.Tick();
  EXPECT_EQ(cluster.At(1).complaint, "");
}

TEST(StalledApply, StopDropsTheBacklog) {
  SteppedCluster cluster;
  cluster.StallApply(2);
  for (int i = 0; i < 100; ++i) cluster.Propose(1, "x");
  EXPECT_TRUE(cluster.node(2).Stop());
  EXPECT_EQ(cluster.TextOf(2), "");
  cluster.Restart(2);
  cluster.Run();
  EXPECT_EQ(cluster.TextOf(2), cluster.TextOf(1));
}

enum class Part : uint8_t { kDisk, kStateMachine };

// Nodes 2 and 3 are a healthy quorum. The leader reaches only node 2, which
// therefore neither campaigns nor votes for node 3.
class HungLeader : public testing::TestWithParam<Part> {
 protected:
  HungLeader() {
    if (GetParam() == Part::kDisk) cluster_.disk(1).Hold();
    cluster_.StallApply(1, GetParam() == Part::kStateMachine);
  }

  void ExpectTheOthersToTakeOver() {
    cluster_.passes = [](const Message& message) {
      return message.from == 2 || message.to == 2;
    };
    cluster_.Propose(1, "x");
    cluster_.Tick(12 * kElection);
    EXPECT_FALSE(cluster_.Leads(1));
    for (const NodeId id : {2, 3}) {
      const Ticket write = cluster_.Propose(id, "y");
      cluster_.Tick(kElection);
      ASSERT_EQ(write.times(), 1) << "at node " << id;
      EXPECT_EQ(write.answer().outcome, Outcome::kApplied);
    }
  }

  SteppedCluster cluster_;
};

INSTANTIATE_TEST_SUITE_P(DiskAndStateMachine, HungLeader,
                         testing::Values(Part::kDisk, Part::kStateMachine));

TEST_P(HungLeader, YieldsToTheOnlyFollowerThatItHears) {
  ExpectTheOthersToTakeOver();
}

// In the joint membership, nodes 1 and 2 are no quorum.
TEST_P(HungLeader, YieldsAlthoughItHasNotAppliedItsRemoval) {
  ConfChangeV2 change = ChangeOf(ConfChangeType::kRemoveNode, 1);
  change.transition = ConfChangeTransition::kJointExplicit;
  // While the others report slow disks, no transfer precedes the removal.
  cluster_.passes = [](Message& message) {
    if (message.type != MessageType::kHeartbeatResp) return true;
    HeartbeatResponseFields fields = ResponseFieldsIn(message);
    fields.condition = MemberCondition::kSlow;
    SetFields(fields, message);
    return true;
  };
  cluster_.Tick(2);
  cluster_.Change(1, change, {.may_lose_quorum = true});
  cluster_.Tick(2);
  ASSERT_EQ(cluster_.At(2).applied, cluster_.At(1).last);
  ASSERT_LT(cluster_.At(1).applied, cluster_.At(1).last);
  ExpectTheOthersToTakeOver();
}

// A disk that recovers in time costs no election, and reads go on meanwhile.
TEST_P(HungLeader, FirstWaitsIfTheOthersMayBeNoQuorum) {
  cluster_.Isolate(3);
  cluster_.Propose(1, "x");
  const Term term = cluster_.At(1).term;
  cluster_.Tick(10 * kElection);
  EXPECT_EQ(cluster_.At(1).term, term);
  cluster_.Tick(2 * kElection);
  // Node 2 needs the vote of node 1, and so its disk.
  EXPECT_EQ(cluster_.Leads(2), GetParam() == Part::kStateMachine);
  cluster_.disk(1).Release();
  cluster_.Tick(4 * kElection);
  const Ticket write = cluster_.Propose(2, "y");
  cluster_.Tick(kElection);
  ASSERT_EQ(write.times(), 1);
  EXPECT_EQ(write.answer().outcome, Outcome::kApplied);
}

TEST(Failover, TakesOneMoreTimeoutIfAllMembersAreUnfit) {
  for (const bool full : {true, false}) {
    SteppedCluster cluster;
    for (const NodeId id : {1, 2, 3}) {
      cluster.disk(id).SetFull(full);
      cluster.StallApply(id, !full);
    }
    cluster.Propose(1, "x");
    cluster.Tick(5 * kElection);
    cluster.Isolate(1);
    cluster.Tick((2 * kElection) - 2);
    EXPECT_FALSE(cluster.Leads(2) || cluster.Leads(3));
    cluster.Tick(kElection + 2);
    EXPECT_TRUE(cluster.Leads(2) || cluster.Leads(3));
  }
}

TEST(LaggingSuccessor, ATransferIsRefusedAndBlocksNoWrite) {
  for (const bool dead : {true, false}) {
    SteppedCluster cluster;
    if (dead) cluster.Isolate(3);
    cluster.disk(3).Hold();
    cluster.Propose(1, "x");
    cluster.Tick(2 * kElection);
    const Ticket transfer = cluster.Transfer(1, 3);
    cluster.Transfer(2, 3);
    for (uint64_t tick = 0; tick < kElection; ++tick) {
      ASSERT_EQ(cluster.Propose(1, "x").answer().outcome, Outcome::kApplied);
      cluster.Tick();
    }
    EXPECT_EQ(transfer.answer().outcome, Outcome::kRefused);
    EXPECT_EQ(transfer.answer().reason, Reason::kRejected);
  }
}

TEST(LaggingSuccessor, ATransferBeginsWhenItReturns) {
  for (const NodeId caller : {1, 2}) {
    SteppedCluster cluster;
    cluster.Isolate(3);
    cluster.Tick(2 * kElection);
    const Ticket transfer = cluster.Transfer(caller, 3);
    cluster.Isolate(kNone);
    cluster.Tick();
    EXPECT_EQ(transfer.answer().outcome, Outcome::kApplied);
  }
}

TEST(LaggingSuccessor, OneThatReturnsMustCatchUpAndALaterRequestReplacesIt) {
  SteppedCluster cluster;
  cluster.Isolate(3);
  cluster.Propose(1, "x");
  cluster.Tick(2 * kElection);
  const Ticket transfer = cluster.Transfer(1, 3);
  cluster.disk(3).Hold();
  cluster.Isolate(kNone);
  cluster.Tick(2);
  EXPECT_EQ(cluster.Propose(1, "x").answer().outcome, Outcome::kApplied);
  cluster.Transfer(1, 1);
  EXPECT_EQ(transfer.answer().outcome, Outcome::kRefused);
  cluster.disk(3).Release();
  cluster.Tick(2);
  EXPECT_TRUE(cluster.Leads(1));
}

TEST(DefaultLeaseMargin, ALeaseEndsTwoTicksBeforeThePromises) {
  EXPECT_EQ(Config::Recommended(1).lease_margin, 2);
  for (const uint64_t timeout : {2, 10}) {
    SteppedCluster cluster([=](NodeOptions& options, auto&) {
      options.config.read_only_option = ReadOnlyOption::kLeaseBased;
      options.config.election_tick = timeout;
      options.config.lease_margin = 0;
    });
    const auto is_read = [&] {
      Ticket read;
      cluster.node(1).Read("", kElection, read.TakeDone());
      cluster.Run();
      return read.answer().outcome == Outcome::kApplied;
    };
    EXPECT_TRUE(is_read());
    cluster.Isolate(1);
    uint64_t ticks = 0;
    for (; is_read(); ++ticks) cluster.Tick();
    EXPECT_EQ(ticks, timeout - 2);
  }
}

}  // namespace
}  // namespace raft

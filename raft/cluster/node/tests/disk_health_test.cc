// Members whose disks are stalled or full.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/types.h"

// clang-tidy 19 overlooks the calls that change these tests' variables.
// NOLINTBEGIN(misc-const-correctness)
namespace raft {
namespace {

class SickMember : public testing::Test {
 protected:
  SickMember() { cluster_.Tick(kElection); }
  ~SickMember() override {
    for (NodeId id = 1; id <= 3; ++id) cluster_.disk(id).Release();
  }

  Glance At(NodeId id) { return cluster_.node(id).GetGlance(); }
  Ticket Write(NodeId id) {
    Ticket ticket;
    cluster_.node(id).Propose(Payload("x"), kUnlimited / 2, ticket.TakeDone());
    return ticket;
  }
  bool LeadsOn(uint64_t timeouts) {
    cluster_.Tick(timeouts * kElection);
    return At(leader_).soft_state.role == Role::kLeader &&
           At(leader_).term == term_;
  }

  TestCluster cluster_{3};
  const NodeId leader_ = cluster_.Leader();
  const NodeId second_ = (leader_ % 3) + 1;
  const NodeId third_ = (second_ % 3) + 1;
  const Term term_ = At(leader_).term;
};

TEST_F(SickMember, AStalledLeaderTransfersLeadershipAndSaysWhy) {
  cluster_.disk(leader_).Hold();
  Write(leader_);
  ASSERT_FALSE(LeadsOn(4));
  EXPECT_TRUE(At(leader_).complaint.contains("has not completed a write"));
  EXPECT_EQ(cluster_.Wait(Write(cluster_.Leader())).outcome, Outcome::kApplied);
  cluster_.disk(leader_).Release();
  EXPECT_EQ(cluster_.Converge(), "x\nx\n");
  EXPECT_EQ(At(leader_).complaint, "");
}

TEST_F(SickMember, AFullLeaderChoosesTheHealthyVoter) {
  // The lower id would win a tie.
  const NodeId full = std::min(second_, third_);
  cluster_.disk(full).SetFull(true);
  cluster_.Tick(2);
  EXPECT_EQ(At(leader_).sick_peers, std::vector{full});
  cluster_.disk(leader_).SetFull(true);
  ASSERT_FALSE(LeadsOn(2));
  EXPECT_EQ(cluster_.Leader(), std::max(second_, third_));
  EXPECT_EQ(At(leader_).term, term_ + 1);
  EXPECT_TRUE(At(leader_).complaint.contains("nearly full"));
}

TEST(DiskHealth, ALeaderWithoutRoomForACommandYields) {
  TestCluster cluster(3, [](NodeOptions& options) {
    options.admit = [](std::string_view, const LogLoad& load) -> Result<void> {
      if (load.low_on_space) return Fail(ErrorCode::kIo, "no room");
      return {};
    };
  });
  const NodeId leader = cluster.Leader();
  cluster.disk(leader).SetRoom(3);
  const auto write = [&cluster](std::string_view command) {
    Ticket ticket;
    cluster.node(cluster.Leader())
        .Propose(Payload(command), kUnlimited / 2, ticket.TakeDone());
    const Outcome outcome = cluster.Wait(ticket).outcome;
    cluster.Tick(2 * kElection);
    return outcome;
  };
  EXPECT_EQ(write("abc"), Outcome::kApplied);
  EXPECT_EQ(cluster.Leader(), leader);
  EXPECT_EQ(write("abcd"), Outcome::kRefused);
  EXPECT_NE(cluster.Leader(), leader);
  EXPECT_EQ(write("abcd"), Outcome::kApplied);
}

// Saves no snapshot while `full` is its member's id.
class CrampedLog : public MemoryLog {
 public:
  CrampedLog(NodeId id, const std::atomic<NodeId>& full)
      : id_(id), full_(full) {}

  Result<SnapshotPtr> Save(Snapshot head,
                           const StateMachine::Pieces& data) override {
    if (full_ == id_) return Fail(ErrorCode::kIo, "no space left");
    return MemoryLog::Save(std::move(head), data);
  }

 private:
  NodeId id_;
  const std::atomic<NodeId>& full_;
};

TEST(DiskHealth, ALeaderWithoutRoomForAPeersSnapshotYields) {
  std::atomic<NodeId> full = kNone;
  TestCluster cluster(
      3,
      [](NodeOptions& options) {
        options.log_kept = options.log_kept_max = 0;
        options.yields_when_sick = true;
      },
      [&full](NodeId id) { return std::make_unique<CrampedLog>(id, full); });
  const NodeId leader = cluster.Leader();
  cluster.Converge();
  Node& node = cluster.node(leader);
  ASSERT_EQ(node.TakeSnapshot(kElection).outcome, Outcome::kApplied);
  full = leader;
  cluster.Start(4, /*founds=*/false);
  Ticket added;
  node.Change(ChangeOf(ConfChangeType::kAddLearnerNode, 4), kUnlimited / 2,
              added.TakeDone());
  ASSERT_EQ(cluster.Wait(added).outcome, Outcome::kApplied);
  EXPECT_TRUE(
      cluster.Until([&] { return cluster.node(4).GetGlance().last > 0; }));
  EXPECT_NE(cluster.Leader(), leader);
}

TEST_F(SickMember, ALeaderStaysUnlessTheOthersAreAQuorum) {
  cluster_.network().Cut(third_);
  cluster_.Tick(2 * kElection);
  cluster_.disk(leader_).SetFull(true);
  EXPECT_TRUE(LeadsOn(20));
  cluster_.network().Cut(third_, false);
  EXPECT_FALSE(LeadsOn(2));
}

TEST_F(SickMember, AStalledVoterIsNoPartOfThatQuorum) {
  cluster_.disk(third_).Hold();
  cluster_.disk(leader_).Hold();
  Write(leader_);
  EXPECT_TRUE(LeadsOn(20));
}

TEST_F(SickMember, LeadershipDoesNotCircleWhenAllAreFull) {
  for (NodeId id = 1; id <= 3; ++id) cluster_.disk(id).SetFull(true);
  EXPECT_TRUE(LeadsOn(30));
}

TEST_F(SickMember, LeadershipDoesNotCircleWhenAllAreSlow) {
  for (int round = 0; round < 6; ++round) {
    for (NodeId id = 1; id <= 3; ++id) cluster_.disk(id).Hold();
    Write(leader_);
    cluster_.Tick(2 * kElection);
    cluster_.disk(second_).Release();
    cluster_.disk(third_).Release();
    EXPECT_TRUE(LeadsOn(3));
    cluster_.disk(leader_).Release();
    cluster_.Tick();
  }
}

TEST_F(SickMember, AFullFollowerLetsAHealthyOneWin) {
  for (NodeId old = leader_, round = 0; round < 6; ++round) {
    const NodeId full = ((old + (round % 2)) % 3) + 1;
    cluster_.disk(full).SetFull(true);
    cluster_.Tick(2);
    cluster_.Stop(old);
    const NodeId next = cluster_.Leader();
    ASSERT_NE(next, full);
    cluster_.disk(full).SetFull(false);
    cluster_.Start(old);
    cluster_.Tick(12 * kElection);
    old = next;
  }
}

TEST_F(SickMember, AFullFollowerWinsIfNoOtherCan) {
  cluster_.network().Cut(third_);
  ASSERT_EQ(cluster_.Wait(Write(leader_)).outcome, Outcome::kApplied);
  cluster_.disk(second_).SetFull(true);
  cluster_.Stop(leader_);
  cluster_.network().Cut(third_, false);
  EXPECT_EQ(cluster_.Leader(), second_);
}

TEST_F(SickMember, AStalledFollowerDoesNotCampaign) {
  cluster_.disk(second_).Hold();
  Write(leader_);
  cluster_.Tick(2 * kElection);
  cluster_.network().Cut(second_);
  cluster_.Tick(20 * kElection);
  EXPECT_EQ(At(second_).soft_state.role, Role::kFollower);
  cluster_.disk(second_).Release();
  cluster_.Tick(2 * kElection);
  EXPECT_EQ(At(second_).soft_state.role, Role::kPreCandidate);
}

}  // namespace
}  // namespace raft
// NOLINTEND(misc-const-correctness)

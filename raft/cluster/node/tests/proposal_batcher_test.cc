#include "raft/cluster/node/proposal_batcher.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/watcher.h"
#include "raft/types.h"

namespace raft {
namespace {

using Added = ProposalBatcher::Added;

Added Add(ProposalBatcher& batcher, uint64_t bytes = 1) {
  ProposalBatcher::Proposal proposal = [] {};
  return batcher.Add(proposal, bytes);
}

constexpr size_t kMany = kBatchedConcurrencyMin;

// Shows the batcher `count` open proposals.
void Measure(ProposalBatcher& batcher, size_t count) {
  ASSERT_TRUE(batcher.TakeIfDue(count).empty());
}

TEST(ProposalBatcher, NothingWaitsUnderLightLoad) {
  ProposalBatcher batcher(100, 100);
  Measure(batcher, kMany - 1);
  EXPECT_EQ(Add(batcher), Added::kDue);
  EXPECT_EQ(Add(batcher), Added::kWaits);  // The loop was woken already.
  // They have no alarm, so they go although the load has risen.
  EXPECT_EQ(batcher.TakeIfDue(kMany).size(), 2u);
}

TEST(ProposalBatcher, ABatchIsAsLargeAsTheConcurrency) {
  ProposalBatcher batcher(100, 100);
  Measure(batcher, kMany);
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(Add(batcher), Added::kFirst);
    for (size_t i = 2; i < kMany; ++i) EXPECT_EQ(Add(batcher), Added::kWaits);
    EXPECT_TRUE(batcher.TakeIfDue(0).empty());
    EXPECT_EQ(Add(batcher), Added::kDue);
    EXPECT_EQ(batcher.TakeIfDue(0).size(), kMany);
    // The alarm of a batch that was sent changes nothing.
    EXPECT_TRUE(batcher.TakeEarly(0).empty());
  }
}

TEST(ProposalBatcher, OnlyOneProposalWaitsAfterTheLoadHasEnded) {
  ProposalBatcher batcher(100, 100);
  Measure(batcher, kMany);
  EXPECT_EQ(Add(batcher), Added::kFirst);
  EXPECT_EQ(batcher.TakeEarly(0).size(), 1u);
  EXPECT_EQ(Add(batcher), Added::kDue);
}

TEST(ProposalBatcher, AFullBatchDoesNotWait) {
  ProposalBatcher batcher(2, 100);
  Measure(batcher, kMany);
  EXPECT_EQ(Add(batcher), Added::kFirst);
  EXPECT_EQ(Add(batcher), Added::kDue);
  EXPECT_EQ(batcher.TakeIfDue(0).size(), 2u);
  EXPECT_EQ(Add(batcher, 100), Added::kDue);
  EXPECT_EQ(batcher.TakeIfDue(0).size(), 1u);
  EXPECT_EQ(Add(batcher, 99), Added::kFirst);
  EXPECT_EQ(Add(batcher, kUnlimited), Added::kDue);
}

TEST(ProposalBatcher, ClosingDestroysWhatWaitsAndLeavesTheRestToTheCaller) {
  ProposalBatcher batcher(100, 100);
  const auto held = std::make_shared<int>();
  ProposalBatcher::Proposal first = [held] {};
  ProposalBatcher::Proposal second = [held] {};
  batcher.Add(first, 1);
  batcher.Close();
  EXPECT_EQ(batcher.Add(second, 1), Added::kClosed);
  EXPECT_NE(second, nullptr);
  EXPECT_EQ(held.use_count(), 2);
}

// The last index of the latest write on any node.
class LastWritten : public Watcher {
 public:
  Index index() const { return index_; }

 private:
  void Began(const Storage& /*log*/) override {}
  void Heard(const Message& /*message*/) override {}
  void Said(const Message& /*message*/) override {}
  void Wrote(const SnapshotPtr& /*snapshot*/, std::span<const Entry> entries,
             const HardState* /*hard_state*/) override {
    if (!entries.empty()) index_ = entries.back().index;
  }
  void Rested(const Glance& /*glance*/, const ConfState& /*members*/) override {
  }

  std::atomic<Index> index_ = 0;
};

// A leader that is cut off, with kMany proposals in its log and 3 waiting.
class StalledLeader : public testing::Test {
 protected:
  void Stall(std::chrono::microseconds delay) {
    cluster = std::make_unique<TestCluster>(3, [=, this](NodeOptions& options) {
      options.watcher = &written;
      options.batch_delay_max = delay;
      options.config.max_size_per_message = 1 << 20;
    });
    leader = cluster->Leader();
    cluster->Converge();
    first = LastIndex();
    cluster->network().Cut(leader);
    for (size_t i = 0; i < tickets.size(); ++i) {
      const std::string command = std::to_string(i);
      node().Propose(Payload(command), 5 * kElection, tickets[i].TakeDone());
      commands += command + "\n";
      LastIndex();
    }
  }

  Node& node() { return cluster->node(leader); }
  // The loop ends a round between any two calls of GetStatus.
  Index LastIndex() {
    for (int i = 0; i < 3; ++i) EXPECT_TRUE(node().GetStatus().has_value());
    return written.index();
  }

  // Ends the stall, and commits one more full batch without a tick. Returns
  // the index of its last entry. The followers' disks take `disk_time`.
  Index CommitFullBatch(std::chrono::milliseconds disk_time = {}) {
    cluster->network().Cut(leader, false);
    cluster->Wait(tickets.back());
    cluster->Converge();
    for (NodeId id = 1; id <= 3; ++id) {
      if (id != leader) cluster->disk(id).Hold();
    }
    Ticket last;
    for (size_t i = 1; i <= tickets.size(); ++i) {
      Ticket other;
      node().Propose(Payload("more " + std::to_string(i)), kElection,
                     (i == tickets.size() ? last : other).TakeDone());
    }
    std::this_thread::sleep_for(disk_time);
    for (NodeId id = 1; id <= 3; ++id) cluster->disk(id).Release();
    while (last.times() == 0) std::this_thread::yield();
    return last.answer().place.index;
  }

  Index FollowersCommit() {
    cluster->network().Settle();
    const Result<Status> status = cluster->node(1 + (leader % 3)).GetStatus();
    return status ? status->hard_state.commit : 0;
  }

  LastWritten written;
  std::unique_ptr<TestCluster> cluster;
  NodeId leader = kNone;
  Index first = 0;
  std::string commands;
  std::vector<Ticket> tickets = std::vector<Ticket>(kMany + 3);
};

constexpr std::chrono::hours kNever{1};

TEST_F(StalledLeader, ProposalsWaitUntilTheNextTickAndKeepTheirOrder) {
  Stall(kNever);
  EXPECT_EQ(LastIndex(), first + kMany);
  node().Tick();
  EXPECT_EQ(LastIndex(), first + tickets.size());
  cluster->network().Cut(leader, false);
  EXPECT_EQ(cluster->Wait(tickets.back()).outcome, Outcome::kApplied);
  EXPECT_EQ(cluster->Converge(), commands);
}

// Without the alarm, this test does not end.
TEST_F(StalledLeader, TheAlarmEndsTheWaitWithoutATickOrAnotherTask) {
  Stall(std::chrono::milliseconds(20));
  while (written.index() < first + tickets.size()) std::this_thread::yield();
  EXPECT_EQ(LastIndex(), first + tickets.size());
}

TEST_F(StalledLeader, AMembershipChangeNeitherWaitsNorOvertakes) {
  Stall(kNever);
  Ticket change;
  node().Change(ChangeOf(ConfChangeType::kAddLearnerNode, 4), 5 * kElection,
                change.TakeDone());
  EXPECT_EQ(LastIndex(), first + tickets.size() + 1);
  cluster->network().Cut(leader, false);
  EXPECT_EQ(cluster->Wait(change).place.index, first + tickets.size() + 1);
}

TEST_F(StalledLeader, AReadDoesNotWait) {
  Stall(kNever);
  cluster->network().Cut(leader, false);
  EXPECT_EQ(node().Read("", kElection).outcome, Outcome::kApplied);
  EXPECT_EQ(LastIndex(), first + kMany);
}

TEST_F(StalledLeader, TheCommitIndexWaitsForTheNextAppendOrTick) {
  Stall(kNever);
  const Index last = CommitFullBatch();
  EXPECT_LT(FollowersCommit(), last);
  cluster->Converge();
  EXPECT_EQ(FollowersCommit(), last);
}

// Without the alarm, this test does not end.
TEST_F(StalledLeader, TheAlarmSendsTheCommitIndex) {
  Stall(std::chrono::milliseconds(20));
  // The batch's own alarm rings before the commit.
  const Index last = CommitFullBatch(std::chrono::milliseconds(100));
  while (FollowersCommit() < last) std::this_thread::yield();
  EXPECT_EQ(FollowersCommit(), last);
}

TEST_F(StalledLeader, TheCommitOfTheLeadersRemovalDoesNotWait) {
  Stall(kNever);
  CommitFullBatch();
  const Answer removed =
      node().Change(ChangeOf(ConfChangeType::kRemoveNode, leader), kElection,
                    {.may_lose_quorum = true});
  ASSERT_EQ(removed.outcome, Outcome::kApplied);
  EXPECT_EQ(FollowersCommit(), removed.place.index);
}

TEST_F(StalledLeader, StopRefusesWaitingProposals) {
  Stall(kNever);
  ASSERT_TRUE(node().Stop().has_value());
  for (size_t i = 0; i < tickets.size(); ++i) {
    ASSERT_EQ(tickets[i].times(), 1u);
    EXPECT_EQ(tickets[i].answer().reason, Reason::kStopped);
    EXPECT_EQ(tickets[i].answer().outcome,
              i < kMany ? Outcome::kUnknown : Outcome::kRefused);
  }
}

}  // namespace
}  // namespace raft

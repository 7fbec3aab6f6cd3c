// Members that come and go, leaders that hand over, and snapshots for those who
// lag.
#include <gtest/gtest.h>

#include <atomic>
#include <string>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/gate.h"
#include "raft/cluster/node/testing/writes.h"
#include "raft/types.h"

namespace raft {
namespace {

Answer Change(TestCluster& cluster, ConfChangeType type, NodeId id) {
  Ticket ticket;
  cluster.node(cluster.Leader())
      .Change(ChangeOf(type, id), kUnlimited / 2, ticket.TakeDone());
  return cluster.Wait(ticket);
}

bool HasVoter(TestCluster& cluster, NodeId at, NodeId voter) {
  const Result<Status> status = cluster.node(at).GetStatus();
  return status && status->configuration.voters.Contains(voter);
}

TEST(Membership, AddingCompletesWhenTheMemberIsThere) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  const Answer added = Change(cluster, ConfChangeType::kAddNode, 4);
  EXPECT_EQ(added.outcome, Outcome::kApplied) << added.detail;
  EXPECT_TRUE(HasVoter(cluster, leader, 4));
  cluster.Start(4, /*founds=*/false);
  TestWrites writes(cluster);
  writes.Complete();
  EXPECT_EQ(cluster.Converge(), "1\n");
}

TEST(Membership, WhatCannotOrMayNotBeMadeIsRefused) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  for (NodeId id = 1; id <= 3; ++id) {
    cluster.machine(id).accepts = [](const ConfChangeV2& change) {
      return change.changes[0].node_id != 9;
    };
  }
  const Answer refused = Change(cluster, ConfChangeType::kAddNode, 9);
  EXPECT_EQ(refused.outcome, Outcome::kRefused);
  EXPECT_EQ(refused.reason, Reason::kRejected);
  EXPECT_EQ(refused.detail, "the application rejected the change");
  EXPECT_FALSE(HasVoter(cluster, leader, 9));

  Ticket first;
  Ticket second;
  const auto change = ChangeOf(ConfChangeType::kAddLearnerNode, 4);
  // From the loop, so that nothing can happen between the two.
  cluster.node(leader).ReadLocally("", kUnlimited / 2, [&](Answer&&) {
    cluster.node(leader).Change(change, kUnlimited / 2, first.TakeDone());
    cluster.node(leader).Change(change, kUnlimited / 2, second.TakeDone());
  });
  EXPECT_EQ(cluster.Wait(first).outcome, Outcome::kApplied);
  EXPECT_EQ(cluster.Wait(second).outcome, Outcome::kRefused);
}

TEST(Membership, AChangeThatDoesNotFitIsRejectedAndNotBusy) {
  TestCluster cluster(3);
  ASSERT_EQ(Change(cluster, ConfChangeType::kAddLearnerNode, 4).outcome,
            Outcome::kApplied);
  cluster.Tick(kElection);
  Ticket leave_joint;
  cluster.node(cluster.Leader()).Change({}, kUnlimited, leave_joint.TakeDone());
  EXPECT_EQ(cluster.Wait(leave_joint).reason, Reason::kRejected);
}

// The newest snapshot is older than the joiner, and the log begins behind it.
TEST(Membership, ASnapshotThatDoesNotNameAJoinerIsMadeAnew) {
  TestCluster cluster(3, [](NodeOptions& options) {
    options.snapshot_every = 5;
    options.log_kept = 0;
  });
  TestWrites writes(cluster);
  for (int i = 0; i < 12; ++i) writes.Complete();
  const NodeId leader = cluster.Leader();
  ASSERT_TRUE(cluster.Until(
      [&] { return cluster.node(leader).GetGlance().first > 3; }));
  const Answer added = Change(cluster, ConfChangeType::kAddNode, 4);
  EXPECT_EQ(added.outcome, Outcome::kApplied) << added.detail;
  cluster.Start(4, /*founds=*/false);
  const std::string text = cluster.Converge();
  EXPECT_EQ(writes.Complaint(text), "");
  EXPECT_GT(cluster.node(4).GetGlance().snapshot, 0u);
}

TEST(Membership, ChangesInTheOldFormAreOfOneNode) {
  TestCluster cluster(3,
                      [](NodeOptions& options) { options.old_changes = true; });
  EXPECT_EQ(Change(cluster, ConfChangeType::kAddNode, 4).outcome,
            Outcome::kApplied);
  const NodeId leader = cluster.Leader();
  EXPECT_TRUE(HasVoter(cluster, leader, 4));
  ConfChangeV2 two = ChangeOf(ConfChangeType::kAddNode, 5);
  two.changes.push_back({ConfChangeType::kRemoveNode, 4});
  Ticket ticket;
  cluster.node(leader).Change(two, 50, ticket.TakeDone());
  EXPECT_EQ(cluster.Wait(ticket).reason, Reason::kRejected);
  ConfChangeV2 joint = ChangeOf(ConfChangeType::kRemoveNode, 4);
  joint.transition = ConfChangeTransition::kJointExplicit;
  Ticket second;
  cluster.node(leader).Change(joint, 50, second.TakeDone());
  EXPECT_EQ(cluster.Wait(second).reason, Reason::kRejected);
}

TEST(Membership, AHandoverCompletesWhenTheOtherLeads) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  const NodeId next = leader % 3 + 1;
  Ticket transfer;
  cluster.node(leader).Transfer(next, 50, transfer.TakeDone());
  EXPECT_EQ(cluster.Wait(transfer).outcome, Outcome::kApplied);
  EXPECT_EQ(cluster.Leader(), next);
  Ticket nobody;
  cluster.node(next).Transfer(9, 50, nobody.TakeDone());
  EXPECT_EQ(cluster.Wait(nobody).reason, Reason::kRejected);
}

TEST(Membership, AfterAHandoverToADeadNodeWritesGoOnWithinAnElectionTimeout) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  const NodeId dead = leader % 3 + 1;
  cluster.Stop(dead);
  Ticket transfer;
  cluster.node(leader).Transfer(dead, 50, transfer.TakeDone());
  Ticket put;
  cluster.node(leader).Propose(Payload("x"), 50, put.TakeDone());
  EXPECT_EQ(cluster.Wait(put).reason, Reason::kBusy);
  cluster.Tick(kElection);
  EXPECT_EQ(transfer.answer().outcome, Outcome::kUnknown);
  Ticket again;
  cluster.node(leader).Propose(Payload("x"), 50, again.TakeDone());
  EXPECT_EQ(cluster.Wait(again).outcome, Outcome::kApplied);
}

TEST(Snapshots, OneIsInstalledWhileBatchesAreQueuedBeforeIt) {
  TestCluster cluster(3, [](NodeOptions& options) {
    options.snapshot_every = 5;
    options.log_kept = 0;
    options.log_kept_max = 0;
  });
  TestWrites writes(cluster);
  writes.Complete();
  const NodeId leader = cluster.Leader();
  const NodeId slow = leader % 3 + 1;
  Gate gate;
  cluster.machine(slow).on_apply = [&](const Entry&) { gate.Pass(); };
  gate.Close();
  cluster.applying_flows = false;
  for (int i = 0; i < 10; ++i) writes.Complete();
  cluster.Tick();
  gate.AwaitSomebody();
  cluster.network().Cut(slow);
  for (int i = 0; i < 20; ++i) writes.Complete();
  ASSERT_TRUE(cluster.Until([&] {
    return cluster.node(leader).GetGlance().first >
           cluster.node(slow).GetGlance().commit + 1;
  }));
  cluster.network().Cut(slow, false);
  ASSERT_TRUE(cluster.Until(
      [&] { return cluster.node(slow).GetGlance().snapshot > 20; }));
  gate.Open();
  cluster.applying_flows = true;
  EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
}

// A follower hears at once that an entry, two changes and another entry are
// committed. It makes a snapshot when the last of them is still being applied,
// and then wants to lead: for that it looks at all that it has not heard to be
// applied.
TEST(Snapshots, OneBetweenChangesLeavesWhatTheNodeStillLooksAt) {
  TestCluster cluster(3, [](NodeOptions& options) {
    options.snapshot_every = 1;
    options.log_kept = 0;
    options.log_kept_max = 0;
    options.config.pre_vote = false;
  });
  TestWrites writes(cluster);
  writes.Complete();
  const NodeId leader = cluster.Leader();
  const NodeId slow = leader % 3 + 1;
  ASSERT_TRUE(cluster.Until([&] { return cluster.TextOf(slow) == "1\n"; }));
  const Index before = cluster.node(slow).GetGlance().snapshot;
  Gate gate;
  cluster.machine(slow).on_apply = [&](const Entry& entry) {
    if (entry.data.view() == "3") gate.Pass();
  };
  gate.Close();
  cluster.applying_flows = false;
  cluster.disk(slow).Hold();
  writes.Complete();
  for (const NodeId learner : {4, 5}) {
    EXPECT_EQ(Change(cluster, ConfChangeType::kAddLearnerNode, learner).outcome,
              Outcome::kApplied);
  }
  writes.Complete();
  cluster.Tick();
  cluster.disk(slow).Release();
  gate.AwaitSomebody();
  ASSERT_TRUE(cluster.Until(
      [&] { return cluster.node(slow).GetGlance().snapshot > before; }));
  cluster.network().Cut(slow);
  cluster.Tick(3 * kElection);
  gate.Open();
  cluster.applying_flows = true;
  cluster.network().Cut(slow, false);
  EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
}

// Each snapshot takes so long that others are made meanwhile.
TEST(Snapshots, ASlowFollowerCatchesUpUnderSteadyWrites) {
  std::atomic<int> sent = 0;
  TestCluster cluster(3, [](NodeOptions& options) {
    options.snapshot_every = 4;
    options.log_kept = 0;
  });
  cluster.network().WatchSends([&](const Message& message) {
    if (message.type == MessageType::kSnap) ++sent;
  });
  TestWrites writes(cluster);
  writes.Complete();
  const NodeId slow = cluster.Leader() % 3 + 1;
  cluster.Stop(slow);
  for (int i = 0; i < 20; ++i) writes.Complete();
  cluster.Tick(3 * kElection);  // Nobody waits for it any more.
  for (int i = 0; i < 20; ++i) writes.Complete();
  cluster.network().HoldSnapshots(true);
  cluster.Start(slow);
  ASSERT_TRUE(cluster.Until([&] { return sent > 0; }));
  for (int i = 0; i < 40; ++i) {
    writes.Complete();
    cluster.Tick();
  }
  // It has arrived, as far as the leader knows, and is not on the disk.
  cluster.disk(slow).Hold();
  cluster.network().HoldSnapshots(false);
  for (int i = 0; i < 12; ++i) writes.Complete();
  cluster.disk(slow).Release();
  for (int i = 0; i < 40; ++i) {
    writes.Complete();
    cluster.Tick();
  }
  EXPECT_EQ(cluster.TextOf(slow), cluster.TextOf(cluster.Leader()));
  EXPECT_EQ(sent, 1);
  EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
}

}  // namespace
}  // namespace raft

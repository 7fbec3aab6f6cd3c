// A state machine may call its node while it applies, with all queues as short
// as can be: the loop never waits for it.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/types.h"

namespace raft {
namespace {

void Shorten(NodeOptions& options) {
  options.calls_max = 1;
  options.messages_max = 1;
  options.batches_max = 1;
  options.snapshot_every = 1;
  options.log_kept = 0;
}

TEST(CallsBack, ApplyingMayBeginCallsOfAllKindsWithQueuesOfOne) {
  TestCluster cluster(1, Shorten);
  (void)cluster.Leader();
  cluster.applying_flows = false;  // It would take the one place for a call.
  std::vector<Ticket> inner(5);
  cluster.machine(1).on_apply = [&](const Entry& entry) {
    if (entry.data.view() != "outer") return;
    Node& node = cluster.node(1);
    EXPECT_TRUE(node.GetStatus());
    node.Propose(Payload("inner"), 50, inner[0].TakeDone());
    node.Change(ChangeOf(ConfChangeType::kAddLearnerNode, 2), 50,
                inner[1].TakeDone());
    node.Read("", 50, inner[2].TakeDone());
    node.ReadLocally("", 50, inner[3].TakeDone());
    node.Transfer(1, 50, inner[4].TakeDone());
  };
  for (int round = 0; round < 20; ++round) {
    Ticket outer;
    cluster.node(1).Propose(Payload("outer"), kUnlimited / 2, outer.TakeDone());
    EXPECT_EQ(cluster.Wait(outer).outcome, Outcome::kApplied);
    for (size_t i = 0; i < inner.size(); ++i) {
      EXPECT_TRUE(cluster.Until([&] { return inner[i].times() > 0; }));
      EXPECT_EQ(inner[i].times(), 1u) << i;
      // The outer call is open, so that there is no place for another.
      EXPECT_EQ(inner[i].answer().reason, Reason::kBusy);
      inner[i] = Ticket();
    }
  }
}

TEST(CallsBack, WhatApplyingBeginsIsDoneWhereThereIsPlace) {
  TestCluster cluster(3, [](NodeOptions& options) {
    Shorten(options);
    options.calls_max = 100;
    options.messages_max = 100;
  });
  const NodeId leader = cluster.Leader();
  Ticket inner;
  cluster.machine(leader).on_apply = [&](const Entry& entry) {
    if (entry.data.view() != "outer") return;
    cluster.node(leader).Propose(Payload("inner"), kUnlimited / 2,
                                 inner.TakeDone());
  };
  Ticket outer;
  cluster.node(leader).Propose(Payload("outer"), kUnlimited / 2,
                               outer.TakeDone());
  EXPECT_EQ(cluster.Wait(outer).value, "1");
  EXPECT_EQ(cluster.Wait(inner).value, "2");
}

TEST(CallsBack, WhoWaitsWhileApplyingForAnEntryOfHisOwnWaitsUntilItsDeadline) {
  TestCluster cluster(1, [](NodeOptions& options) {
    options.tick = std::chrono::milliseconds(1);
  });
  Answer inner;
  cluster.machine(1).on_apply = [&](const Entry& entry) {
    if (entry.data.view() != "outer") return;
    inner = cluster.node(1).Propose(Payload("inner"), 20);
  };
  while (cluster.node(1).GetGlance().soft_state.role != Role::kLeader) {
    (void)cluster.node(1).GetStatus();
  }
  const Answer outer = cluster.node(1).Propose(Payload("outer"), 100'000);
  EXPECT_EQ(outer.value, "1");
  EXPECT_EQ(inner.outcome, Outcome::kUnknown);
  EXPECT_EQ(inner.reason, Reason::kDeadline);
}

TEST(CallsBack, AnAnswerThatWaitsForTheLoopIsRefused) {
  TestCluster cluster(1);
  (void)cluster.Leader();
  Ticket outer;
  Answer inner;
  cluster.node(1).Propose(Payload("x"), 50,
                          [&, done = outer.TakeDone()](Answer&& answer) {
                            inner = cluster.node(1).Read("", 50);
                            EXPECT_TRUE(cluster.node(1).GetStatus());
                            done(std::move(answer));
                          });
  EXPECT_EQ(cluster.Wait(outer).outcome, Outcome::kApplied);
  EXPECT_EQ(inner.reason, Reason::kBusy);
}

}  // namespace
}  // namespace raft

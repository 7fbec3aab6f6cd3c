// What becomes of calls: each ends once, and says truly what happened.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/gate.h"
#include "raft/types.h"

namespace raft {
namespace {

TEST(Calls, AProposalThatIsAppliedBringsTheAnswerOfTheStateMachine) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  for (const char* count : {"1", "2", "3"}) {
    Ticket put;
    cluster.node(leader).Propose(Payload("x"), kElection, put.TakeDone());
    const Answer answer = cluster.Wait(put);
    EXPECT_EQ(answer.outcome, Outcome::kApplied) << answer.detail;
    EXPECT_EQ(answer.value, count);
    EXPECT_GT(answer.place.index, 0u);
  }
  EXPECT_EQ(cluster.Converge(), "x\nx\nx\n");
}

TEST(Calls, WhatNoLeaderTakesIsRefusedAndNeverDone) {
  TestCluster cluster(3);
  Ticket early;
  cluster.node(1).Propose(Payload("early"), kElection, early.TakeDone());
  EXPECT_EQ(cluster.Wait(early).reason, Reason::kNoLeader);
  const NodeId leader = cluster.Leader();
  ASSERT_TRUE(cluster.Until([&] {
    return cluster.node(leader % 3 + 1).GetGlance().soft_state.lead == leader;
  }));
  const Answer answer =
      cluster.node(leader % 3 + 1).Propose(Payload("beside"), kElection);
  EXPECT_EQ(answer.outcome, Outcome::kRefused);
  EXPECT_EQ(answer.reason, Reason::kNoLeader);
  EXPECT_EQ(answer.detail, "another node is the leader");
  EXPECT_EQ(cluster.Converge(), "");
}

// Or all who get it would have to end: no log can hold it.
TEST(Calls, ACommandThatIsTooLongIsRefusedAndTheNextOneDone) {
  TestCluster cluster(3, [](NodeOptions& options) {
    options.command_bytes_max = 10;
  });
  const NodeId leader = cluster.Leader();
  Ticket longer;
  cluster.node(leader).Propose(Payload(std::string(11, 'x')), kElection,
                               longer.TakeDone());
  EXPECT_EQ(cluster.Wait(longer).reason, Reason::kRejected);
  Ticket next;
  cluster.node(leader).Propose(Payload(std::string(10, 'x')), kElection,
                               next.TakeDone());
  EXPECT_EQ(cluster.Wait(next).outcome, Outcome::kApplied);
}

TEST(Calls, AFollowerThatMayPassesCallsOnAndKnowsTheirAnswer) {
  TestCluster cluster(3, [](NodeOptions& options) {
    options.config.disable_proposal_forwarding = false;
  });
  const NodeId other = cluster.Leader() % 3 + 1;
  Ticket put;
  cluster.Tick();
  cluster.node(other).Propose(Payload("via"), 5 * kElection, put.TakeDone());
  EXPECT_EQ(cluster.Wait(put).value, "1");
  Ticket add;
  cluster.node(other).Change(ChangeOf(ConfChangeType::kAddLearnerNode, 4),
                             5 * kElection, add.TakeDone());
  EXPECT_EQ(cluster.Wait(add).outcome, Outcome::kApplied);
}

TEST(Calls, ADeadlineLeavesUnknownWhatMayStillHappen) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  for (NodeId id = 1; id <= 3; ++id) cluster.disk(id).Hold();
  Ticket put;
  cluster.node(leader).Propose(Payload("late"), 3, put.TakeDone());
  cluster.Tick(2);
  EXPECT_EQ(put.times(), 0u);
  cluster.Tick();
  EXPECT_EQ(put.answer().outcome, Outcome::kUnknown);
  EXPECT_EQ(put.answer().reason, Reason::kDeadline);
  for (NodeId id = 1; id <= 3; ++id) cluster.disk(id).Release();
  EXPECT_TRUE(cluster.Until([&] { return cluster.Converge() == "late\n"; }));
  EXPECT_EQ(put.times(), 1u);
}

TEST(Calls, AnEntryInItsPlaceEndsACallWhoseOwnIsLost) {
  TestCluster cluster(3);
  const NodeId old = cluster.Leader();
  cluster.network().Cut(old);
  Ticket lost;
  cluster.node(old).Propose(Payload("lost"), kUnlimited / 2, lost.TakeDone());
  ASSERT_TRUE(cluster.Until([&] { return cluster.Leader() != old; }));
  const NodeId leader = cluster.Leader();
  for (const char* text : {"a", "b"}) {
    Ticket put;
    cluster.node(leader).Propose(Payload(text), 50, put.TakeDone());
    EXPECT_EQ(cluster.Wait(put).outcome, Outcome::kApplied);
  }
  EXPECT_EQ(lost.times(), 0u);
  cluster.network().Cut(old, false);
  EXPECT_EQ(cluster.Wait(lost).outcome, Outcome::kUnknown);
  EXPECT_EQ(lost.answer().reason, Reason::kOvertaken);
  EXPECT_EQ(cluster.Converge(), "a\nb\n");
}

TEST(Calls, TooManyAreRefusedAtOnceAndCounted) {
  TestCluster cluster(3, [](NodeOptions& options) { options.calls_max = 2; });
  const NodeId leader = cluster.Leader();
  cluster.applying_flows = false;  // Such reads would be too many, too.
  for (NodeId id = 1; id <= 3; ++id) cluster.disk(id).Hold();
  std::vector<Ticket> puts(4);
  for (Ticket& put : puts) {
    cluster.node(leader).Propose(Payload("x"), kUnlimited / 2, put.TakeDone());
  }
  EXPECT_EQ(puts[2].answer().reason, Reason::kBusy);
  EXPECT_EQ(puts[3].answer().outcome, Outcome::kRefused);
  for (NodeId id = 1; id <= 3; ++id) cluster.disk(id).Release();
  EXPECT_EQ(cluster.Wait(puts[0]).value, "1");
  EXPECT_EQ(cluster.Wait(puts[1]).value, "2");
  EXPECT_EQ(cluster.node(leader).ReadLocally("", 9).value, "x\nx\n");
}

constexpr char kOutOfSpace[] =
    " cannot be applied: the state machine is out of space";

TEST(Calls, ACommandThatCannotBeAppliedStopsTheNodeWhichSaysWhy) {
  std::string why;
  TestCluster cluster(1, [&](NodeOptions& options) {
    options.on_failure = [&](const Error& error) { why = error.Text(); };
  });
  const NodeId leader = cluster.Leader();
  Ticket put;
  cluster.node(leader).Propose(Payload("fail"), 50, put.TakeDone());
  const Answer answer = cluster.Wait(put);
  EXPECT_EQ(answer.outcome, Outcome::kUnknown);
  EXPECT_EQ(answer.reason, Reason::kStopped);
  EXPECT_TRUE(answer.detail.ends_with(kOutOfSpace));
  EXPECT_EQ(cluster.node(leader).Read("", 1).reason, Reason::kStopped);
  EXPECT_TRUE(cluster.node(leader).GetGlance().stopped);
  EXPECT_TRUE(cluster.node(leader).Stop());
  EXPECT_EQ(why, answer.detail);
  EXPECT_TRUE(why.starts_with("entry "));
}

// They are with the apply thread already when it fails, and cannot follow.
TEST(Calls, WhatWaitsBehindACommandThatCannotBeAppliedIsUnknown) {
  Gate gate;
  TestCluster cluster(1);
  const NodeId leader = cluster.Leader();
  cluster.machine(leader).on_apply = [&](const Entry&) { gate.Pass(); };
  cluster.applying_flows = false;
  gate.Close();
  std::vector<Ticket> puts;
  for (const char* text : {"a", "fail", "b", "c"}) {
    cluster.node(leader).Propose(Payload(text), kUnlimited / 2,
                                 puts.emplace_back().TakeDone());
    cluster.Tick();
  }
  gate.Open();
  EXPECT_EQ(cluster.Wait(puts[3]).outcome, Outcome::kUnknown);
  EXPECT_EQ(puts[0].answer().value, "1");
  EXPECT_TRUE(puts[2].answer().detail.ends_with(kOutOfSpace));
  EXPECT_FALSE(cluster.node(leader).GetStatus());
}

TEST(Calls, ADeadlineBeyondAllTimeIsNotOverAtOnce) {
  TestCluster cluster(1);
  const NodeId leader = cluster.Leader();
  cluster.disk(leader).Hold();
  Ticket put;
  cluster.node(leader).Propose(Payload("x"), kUnlimited, put.TakeDone());
  cluster.Tick(2);
  EXPECT_EQ(put.times(), 0u) << put.answer().detail;
  cluster.disk(leader).Release();
  EXPECT_EQ(cluster.Wait(put).outcome, Outcome::kApplied);
}

TEST(Calls, ADiskThatFailsStopsTheNodeBeforeItAnswers) {
  TestCluster cluster(1);
  const NodeId leader = cluster.Leader();
  cluster.disk(leader).Break();
  Ticket put;
  cluster.node(leader).Propose(Payload("x"), 50, put.TakeDone());
  const Answer answer = cluster.Wait(put);
  EXPECT_EQ(answer.outcome, Outcome::kUnknown);
  EXPECT_EQ(answer.detail, "no space left");
}

TEST(Calls, ARestartGoesOnFromTheLogWithoutBeingAsked) {
  TestCluster cluster(1, [](NodeOptions& options) {
    options.snapshot_every = 2;
    options.log_kept = 1;
  });
  for (int life = 0; life < 3; ++life) {
    (void)cluster.Leader();
    for (const char* text : {"a", "b", "c"}) {
      Ticket put;
      cluster.node(1).Propose(Payload(text), 50, put.TakeDone());
      EXPECT_EQ(cluster.Wait(put).outcome, Outcome::kApplied);
    }
    EXPECT_TRUE(cluster.Until(
        [&] { return cluster.node(1).GetGlance().snapshot > 0; }));
    cluster.Stop(1);
    cluster.Start(1);
  }
  (void)cluster.Leader();
  Ticket read;
  cluster.node(1).Read("", 50, read.TakeDone());
  EXPECT_EQ(cluster.Wait(read).value, "a\nb\nc\na\nb\nc\na\nb\nc\n");
}

}  // namespace
}  // namespace raft

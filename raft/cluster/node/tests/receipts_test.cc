// A forwarded call takes effect once, and gets its own answer.
#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <utility>
#include <vector>

#include "raft/cluster/node/loop/duplicate_filter.h"
#include "raft/cluster/node/loop/forwarded_calls.h"
#include "raft/cluster/node/testing/stepped_cluster.h"

namespace raft {
namespace {

bool IsNoReceipt(Message& message) {
  return message.type != MessageType::kReadIndexResp;
}

bool IsNoProposal(Message& message) {
  return message.type != MessageType::kProp;
}

// Hides from the leader and its followers what release 0.5.0 lacks.
bool AsWithoutReceipts(Message& message) {
  if (message.type == MessageType::kProp) message.log_term = 0;
  if (message.type == MessageType::kHeartbeat) message.reject_hint = 0;
  return true;
}

TEST(Receipts, EqualCallsGetTheirOwnResultsAlsoIfAppendsOvertakeTheReceipts) {
  for (const bool overtaken : {false, true}) {
    SteppedCluster cluster;
    if (overtaken) cluster.passes = IsNoReceipt;
    std::vector<Ticket> calls(4000);
    for (size_t i = 0; i < calls.size(); ++i) {
      cluster.node(i < 2000 ? 2 : 3)
          .Propose(Payload("x"), 50, calls[i].TakeDone());
    }
    cluster.Tick(3);
    cluster.Deliver(cluster.kept);
    for (size_t i = 0; i < calls.size(); ++i) {
      ASSERT_EQ(calls[i].answer().value, std::to_string(i + 1));
    }
  }
}

TEST(Receipts, ResultsFromBeforeTheOldestCallAreNotKept) {
  OpenCalls open;
  std::atomic<size_t> count = 0;
  ForwardedCalls calls(open, kUnlimited);
  Answer last;
  const auto add = [&](Index after) {
    const CallId call = open.Add(
        Reply([&](Answer&& answer) { last = std::move(answer); }, count),
        kUnlimited);
    return calls.Add({call, Payload("x"), false, false, 1, {1, after}});
  };
  const auto apply = [&](Index index) {
    calls.OnApplied({1, index, Payload("x")},
                    {.outcome = Outcome::kApplied, .place = {1, index}});
  };
  const uint64_t first = add(0);
  apply(1);
  apply(2);
  const uint64_t second = add(2);
  const uint64_t third = add(2);
  apply(3);
  calls.OnReceipt(first, 1);
  EXPECT_EQ(last.place.index, 1U);
  calls.Tick(1, kUnlimited);
  calls.OnReceipt(second, 3);
  EXPECT_EQ(last.place.index, 3U);
  calls.OnReceipt(third, 2);  // No leader sends this.
  EXPECT_NE(last.outcome, Outcome::kApplied);
}

TEST(Receipts, OnlyTheNewestResultsAreKeptBeyondTheLimit) {
  SteppedCluster cluster(
      [](NodeOptions& options, auto&) { options.result_bytes_max = 2; });
  cluster.passes = IsNoReceipt;
  const std::vector calls = {cluster.Propose(2, "x"), cluster.Propose(2, "x"),
                             cluster.Propose(2, "x")};
  cluster.Deliver(cluster.kept);
  EXPECT_EQ(calls[0].answer().outcome, Outcome::kUnknown);
  EXPECT_EQ(calls[0].answer().reason, Reason::kOvertaken);
  EXPECT_EQ(calls[1].answer().value + calls[2].answer().value, "23");
}

TEST(Receipts, NeitherAnEntryNorAReceiptOfAnEarlierRunAnswersACall) {
  for (const bool by_bytes : {false, true}) {
    SteppedCluster cluster(
        [&](NodeOptions& options, auto&) { options.old_changes = by_bytes; });
    cluster.passes = IsNoReceipt;
    cluster.Propose(2, "x");
    const std::vector<Message> receipts = cluster.kept;
    cluster.Restart(2);
    cluster.StallApply(2);
    cluster.Tick();
    cluster.passes = IsNoProposal;
    const Ticket lost = cluster.Propose(2, "x");
    cluster.Deliver(receipts);
    cluster.StallApply(2, false);
    cluster.Run();
    EXPECT_EQ(cluster.TextOf(2), "x\n");
    EXPECT_EQ(lost.times(), 0);
  }
}

TEST(Receipts, WithoutThemACallIsUnknownAndTheComplaintSaysWhy) {
  SteppedCluster cluster;
  cluster.passes = AsWithoutReceipts;
  Ticket idempotent;
  cluster.node(3).ProposeIdempotent(Payload("x"), 50, idempotent.TakeDone());
  const Ticket call = cluster.Propose(2, "x");
  cluster.Tick();
  for (const Ticket& one : {call, idempotent}) {
    ASSERT_EQ(one.times(), 1U);
    EXPECT_EQ(one.answer().outcome, Outcome::kUnknown);
  }
  EXPECT_TRUE(cluster.At(2).complaint.contains("the leader sends no receipts"));

  cluster.Isolate(kNone);
  cluster.Transfer(1, 3);
  cluster.Tick();
  EXPECT_EQ(cluster.At(2).complaint, "");
  EXPECT_EQ(cluster.Propose(2, "x").answer().value, "3");
}

TEST(Receipts, BesideEtcdACallIsMatchedByItsBytes) {
  SteppedCluster cluster(
      [](NodeOptions& options, auto&) { options.old_changes = true; });
  cluster.Tick();
  EXPECT_EQ(cluster.Propose(2, "x").answer().value, "1");
  EXPECT_EQ(cluster.Propose(2, "x").answer().value, "2");
  EXPECT_EQ(cluster.At(2).complaint, "");
}

TEST(Receipts, AChangeThatBecameAnEmptyEntryIsRefused) {
  SteppedCluster cluster;
  const ConfChangeV2 add = ChangeOf(ConfChangeType::kAddLearnerNode, 4);
  cluster.StallApply(1);
  EXPECT_EQ(cluster.Change(2, add).answer().outcome, Outcome::kApplied);
  const Ticket ticket = cluster.Change(2, add);
  cluster.Tick(kElection + 1);
  const Answer second = ticket.answer();
  EXPECT_EQ(second.outcome, Outcome::kRefused);
  EXPECT_EQ(second.reason, Reason::kBusy);
}

TEST(Receipts, ADuplicateIsNeitherAppendedNorRefused) {
  SteppedCluster cluster;
  cluster.passes = [](Message& one) {
    return IsNoProposal(one) && IsNoReceipt(one);
  };
  cluster.Propose(2, "x");
  const Message proposal = cluster.kept.at(0);
  cluster.Deliver({proposal, proposal});
  cluster.Transfer(1, 3);
  cluster.Deliver({proposal});
  cluster.Restart(1);
  cluster.Tick();
  ASSERT_EQ(cluster.Transfer(3, 1).answer().outcome, Outcome::kApplied);
  cluster.Deliver({proposal});
  EXPECT_EQ(cluster.TextOf(3), "x\n");
  EXPECT_EQ(cluster.kept.size(), 2) << "the proposal and its receipt";
}

TEST(Receipts, AFormerLeaderRefusesAFirstCopy) {
  SteppedCluster cluster;
  cluster.passes = IsNoProposal;
  const Ticket call = cluster.Propose(2, "x");
  cluster.Transfer(1, 3);
  cluster.Deliver(cluster.kept);
  EXPECT_EQ(call.answer().outcome, Outcome::kRefused);
  EXPECT_EQ(call.answer().reason, Reason::kNoLeader);
}

TEST(Receipts, AnIdempotentCallSurvivesALostReceiptAndAFormerLeader) {
  for (const bool loses_receipt : {true, false}) {
    SteppedCluster cluster;
    cluster.passes = loses_receipt ? IsNoReceipt : IsNoProposal;
    Ticket call;
    cluster.node(2).ProposeIdempotent(Payload("x"), 50, call.TakeDone());
    cluster.Run();
    cluster.Isolate(kNone);
    if (!loses_receipt) {
      cluster.Transfer(1, 3);
      cluster.Deliver(cluster.kept);
    }
    cluster.Tick(kElection + 1);
    EXPECT_EQ(call.answer().outcome, Outcome::kApplied);
  }
}

TEST(DuplicateFilter, TakesReorderedNumbersOnceAndNoneThatItHasForgotten) {
  DuplicateFilter filter;
  const auto takes = [&](uint64_t number) {
    return filter.IsFirstCopy(2, {1, number});
  };
  for (uint64_t number = 2; number < 10 * DuplicateFilter::kNumbersMax;
       number += 2) {
    ASSERT_TRUE(takes(number) && takes(number - 1));
    ASSERT_FALSE(takes(number) || takes(number - 1) || takes(number / 2));
  }
  EXPECT_TRUE(takes(UINT64_MAX));
  EXPECT_FALSE(takes(1));
}

TEST(DuplicateFilter, TakesNoDuplicateOfAForgottenRun) {
  DuplicateFilter filter;
  for (const bool is_first : {true, false}) {
    for (uint64_t run = 1; run < 10 * DuplicateFilter::kRunsMax; ++run) {
      ASSERT_EQ(filter.IsFirstCopy(2, {.run = run, .number = 1, .commit = run}),
                is_first);
    }
  }
}

}  // namespace
}  // namespace raft

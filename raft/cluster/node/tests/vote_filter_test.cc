// A removed member keeps campaigning, and another one has missed that removal.
// The term that this member holds must not delay other elections for long.
#include <gtest/gtest.h>

#include <cstdint>
#include <tuple>
#include <utility>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/types.h"

namespace raft {
namespace {

constexpr NodeId kAhead = 1;
constexpr NodeId kBehind = 2;
constexpr NodeId kRemoved = 3;

// How much longer the timeout of kAhead is, and whether the members that
// remain use pre-vote.
class MissedRemoval
    : public testing::TestWithParam<std::tuple<uint64_t, bool>> {
 protected:
  static uint64_t Timeout() { return std::get<0>(GetParam()) * kElection; }

  void Change(ConfChangeType type, NodeId id) {
    Ticket ticket;
    cluster.node(kAhead).Change(ChangeOf(type, id), kUnlimited,
                                ticket.TakeDone(), {.may_lose_quorum = true});
    ASSERT_EQ(cluster.Wait(ticket).outcome, Outcome::kApplied);
  }

  // Of 5 voters, only kAhead and kBehind remain. kBehind and kRemoved are
  // stopped before the first change.
  void SetUp() override {
    Ticket ticket;
    cluster.node(cluster.Leader())
        .Transfer(kAhead, kUnlimited, ticket.TakeDone());
    cluster.Wait(ticket);
    ASSERT_EQ(cluster.Leader(), kAhead);
    cluster.Converge();
    cluster.Stop(kBehind);
    cluster.Stop(kRemoved);
    Change(ConfChangeType::kRemoveNode, kRemoved);
    Change(ConfChangeType::kRemoveNode, 4);
    cluster.Stop(4);
  }

  // kRemoved raises the term of kBehind before kAhead returns.
  void Restart() {
    Change(ConfChangeType::kRemoveNode, 5);
    cluster.Stop(5);
    cluster.Stop(kAhead);
    cluster.Start(kBehind);
    cluster.Start(kRemoved);
    cluster.Tick(10 * kElection);
    cluster.Start(kAhead);
  }

  bool CatchesUp() {
    for (int i = 0; i < 40; ++i) {
      cluster.Tick(Timeout());
      if (cluster.node(kBehind).GetGlance().soft_state.lead == kAhead) {
        return true;
      }
    }
    return false;
  }

  TestCluster cluster{5, [](NodeOptions& options) {
                        Config& config = options.config;
                        config.pre_vote =
                            config.id != kRemoved && std::get<1>(GetParam());
                        if (config.id == kAhead)
                          config.election_tick = Timeout();
                      }};
};

TEST_P(MissedRemoval, AVoterElectsTheMemberWithTheLongestLog) {
  Restart();
  EXPECT_TRUE(CatchesUp());
}

TEST_P(MissedRemoval, ALearnerStopsDeposingTheLeader) {
  Change(ConfChangeType::kAddLearnerNode, kBehind);
  Restart();
  EXPECT_TRUE(CatchesUp());
}

INSTANTIATE_TEST_SUITE_P(Timeouts, MissedRemoval,
                         testing::Combine(testing::Values(1, 3, 10),
                                          testing::Bool()));

void RequestVote(TestCluster& cluster, NodeId from, NodeId to, Term term,
                 Term log_term) {
  Message request;
  request.type = MessageType::kVote;
  request.from = from;
  request.to = to;
  request.term = term;
  request.log_term = log_term;
  request.index = 1;
  cluster.network().Connect(from)->Send(std::move(request));
}

// Node 2 has the longest log, and is down when its requests arrive.
TEST(DelayedVoteRequests, DoNotLengthenTheHold) {
  TestCluster cluster(
      3, [](NodeOptions& options) { options.config.pre_vote = false; });
  cluster.Leader();
  cluster.Converge();
  for (const NodeId id : {1, 2, 3}) cluster.Stop(id);
  cluster.Start(3);
  RequestVote(cluster, 1, 3, /*term=*/200, /*log_term=*/1);
  for (Term term = 101; term < 200; ++term) {
    RequestVote(cluster, 2, 3, term, /*log_term=*/100);
  }
  cluster.Start(1);
  // The longest hold is 64 timeouts.
  cluster.Tick(30 * kElection);
  EXPECT_NE(cluster.node(3).GetGlance().soft_state.lead, kNone);
}

}  // namespace
}  // namespace raft

// Reads see all that was applied anywhere before they began.
#include <gtest/gtest.h>

#include <atomic>
#include <random>
#include <string>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/writes.h"
#include "raft/types.h"

namespace raft {
namespace {

TEST(Reads, AnyNodeAnswersFromAStateThatHasSeenWhatWasAppliedBefore) {
  TestCluster cluster(3);
  TestWrites writes(cluster);
  writes.Complete();
  for (NodeId id = 1; id <= 3; ++id) {
    Ticket read;
    cluster.node(id).Read("", 50, read.TakeDone());
    EXPECT_EQ(cluster.Wait(read).value, "1\n");
    EXPECT_GT(read.answer().place.index, 0u);
  }
}

TEST(Reads, ALeaderThatIsCutOffAnswersNothingOldAndNothingTwice) {
  TestCluster cluster(3);
  TestWrites writes(cluster);
  writes.Complete();
  const NodeId old = cluster.Leader();
  cluster.network().Cut(old);
  Ticket patient;
  Ticket hasty;
  cluster.node(old).Read("", kUnlimited / 2, patient.TakeDone());
  cluster.node(old).Read("", 2, hasty.TakeDone());
  ASSERT_TRUE(cluster.Until([&] { return cluster.Leader() != old; }));
  EXPECT_EQ(hasty.answer().outcome, Outcome::kRefused);
  EXPECT_EQ(hasty.answer().reason, Reason::kDeadline);
  writes.Complete();
  EXPECT_EQ(patient.times(), 0u);
  cluster.network().Cut(old, false);
  EXPECT_EQ(cluster.Wait(patient).outcome, Outcome::kApplied);
  const std::string text = cluster.Converge();
  EXPECT_EQ(patient.answer().value, text);
  cluster.Tick(3 * kElection);
  EXPECT_EQ(patient.times(), 1u);
}

TEST(Reads, ALostRequestIsNotRepeatedWithinAnElectionTimeout) {
  std::atomic<int> requests = 0;
  TestCluster cluster(3);
  const NodeId follower = cluster.Leader() % 3 + 1;
  cluster.Tick(2);
  cluster.network().WatchSends([&](const Message& message) {
    if (message.type == MessageType::kReadIndex) ++requests;
  });
  cluster.network().Lose(100);
  Ticket read;
  cluster.node(follower).Read("", kUnlimited / 2, read.TakeDone());
  cluster.Tick(kElection / 2);
  EXPECT_EQ(requests, 1);
  cluster.network().Lose(0);
  EXPECT_EQ(cluster.Wait(read).outcome, Outcome::kApplied);
}

// Leadership goes and comes, and confirmations arrive late, twice and in any
// order.
TEST(Reads, EachIsAnsweredOnceAndLinearizablyWhileLeadersChange) {
  std::mt19937_64 random(5);
  TestCluster cluster(3);
  TestWrites writes(cluster);
  struct Read {
    Ticket ticket;
    size_t applied = 0;  // How many writes were, when it began.
  };
  std::vector<Read> reads;
  cluster.network().Shuffle(true);
  cluster.network().Lose(5);
  for (int round = 0; round < 200; ++round) {
    const NodeId id = 1 + random() % 3;
    const uint64_t choice = random() % 8;
    if (choice == 0) {
      cluster.network().Cut(id);
    } else if (choice < 3) {
      for (NodeId other = 1; other <= 3; ++other) {
        cluster.network().Cut(other, false);
      }
    } else if (choice < 5) {
      writes.Begin(id);
    } else {
      Read& read = reads.emplace_back();
      read.applied = writes.applied();
      cluster.node(id).Read("", kUnlimited / 2, read.ticket.TakeDone());
    }
    cluster.Tick(random() % 6);
  }
  for (NodeId id = 1; id <= 3; ++id) cluster.network().Cut(id, false);
  cluster.network().Lose(0);
  writes.Complete();
  const std::string text = cluster.Converge();
  EXPECT_EQ(writes.Complaint(text), "");
  for (const Read& read : reads) {
    const Answer answer = cluster.Wait(read.ticket);
    EXPECT_EQ(read.ticket.times(), 1u);
    EXPECT_EQ(answer.outcome, Outcome::kApplied);
    EXPECT_TRUE(text.starts_with(answer.value));
    size_t seen = 0;
    for (const char c : answer.value) seen += c == '\n' ? 1 : 0;
    EXPECT_GE(seen, read.applied);
  }
}

}  // namespace
}  // namespace raft

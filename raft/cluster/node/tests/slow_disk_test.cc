// Disks that stall, and writes that complete late.
#include <gtest/gtest.h>

#include <random>
#include <string>
#include <utility>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/writes.h"
#include "raft/types.h"

namespace raft {
namespace {

TEST(SlowDisk, AFollowerWhoseDiskStallsCausesNoElection) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  const Term term = cluster.node(leader).GetGlance().term;
  const NodeId slow = leader % 3 + 1;
  cluster.disk(slow).Hold();
  for (int part = 0; part < 3; ++part) {
    Ticket put;
    cluster.node(leader).Propose(Payload("x"), kElection, put.TakeDone());
    cluster.Tick(kElection);
    EXPECT_EQ(put.answer().outcome, Outcome::kApplied);
    EXPECT_EQ(cluster.node(slow).GetGlance().soft_state.lead, leader);
  }
  cluster.disk(slow).Release();
  cluster.Tick(3 * kElection);
  EXPECT_EQ(cluster.node(leader).GetGlance().term, term);
  EXPECT_EQ(cluster.Converge(), "x\nx\nx\n");
}

TEST(SlowDisk, ALeaderWhoseDiskStallsLeadsOnAndCommitsWithTheOthers) {
  TestCluster cluster(3);
  const NodeId leader = cluster.Leader();
  const Term term = cluster.node(leader).GetGlance().term;
  cluster.disk(leader).Hold();
  Ticket put;
  cluster.node(leader).Propose(Payload("x"), kUnlimited / 2, put.TakeDone());
  cluster.Tick(3 * kElection);
  const Glance glance = cluster.node(leader).GetGlance();
  EXPECT_EQ(glance.term, term);
  EXPECT_EQ(glance.soft_state.role, Role::kLeader);
  EXPECT_EQ(cluster.TextOf(leader % 3 + 1), "x\n");
  cluster.disk(leader).Release();
  EXPECT_EQ(cluster.Wait(put).outcome, Outcome::kApplied);
  EXPECT_EQ(cluster.node(leader).GetGlance().term, term);
}

// Whoever reaches the node's address may send it a message in its own name.
TEST(SlowDisk, NobodyElseCanSayThatTheNodeHasWrittenSomething) {
  TestCluster cluster(1);
  const NodeId leader = cluster.Leader();
  cluster.disk(leader).Hold();
  Ticket put;
  cluster.node(leader).Propose(Payload("x"), kUnlimited / 2, put.TakeDone());
  cluster.Tick();
  const Glance before = cluster.node(leader).GetGlance();
  Message forged;
  forged.type = MessageType::kAppResp;
  forged.from = leader;
  forged.to = leader;
  forged.term = before.term;
  forged.index = before.commit + 1;
  cluster.network().Connect(2)->Send(std::move(forged));
  cluster.Tick();
  EXPECT_EQ(cluster.node(leader).GetGlance().commit, before.commit);
  cluster.disk(leader).Release();
  EXPECT_EQ(cluster.Wait(put).outcome, Outcome::kApplied);
}

// Writes become durable one by one, long after leaders and terms have changed,
// and logs were cut.
TEST(SlowDisk, CompletionsThatComeAfterCutsAndNewTermsChangeNothing) {
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    std::mt19937_64 random(seed);
    TestCluster cluster(3);
    TestWrites writes(cluster);
    for (int round = 0; round < 60; ++round) {
      const NodeId id = 1 + random() % 3;
      const uint64_t choice = random() % 8;
      if (choice == 0) {
        cluster.disk(id).Hold();
      } else if (choice == 1) {
        cluster.disk(id).Release();
      } else if (choice == 2) {
        cluster.network().Cut(id, random() % 2 == 0);
      } else if (choice < 5) {
        for (int i = 0; i < 3; ++i) (void)cluster.disk(id).ReleaseOne();
      } else {
        writes.Begin(id);
      }
      cluster.Tick(random() % kElection);
    }
    for (NodeId id = 1; id <= 3; ++id) {
      cluster.disk(id).Release();
      cluster.network().Cut(id, false);
    }
    writes.Complete();  // Whatever was lost has another in its place now.
    const std::string text = cluster.Converge();
    EXPECT_EQ(writes.Complaint(text), "") << "seed " << seed;
  }
}

}  // namespace
}  // namespace raft

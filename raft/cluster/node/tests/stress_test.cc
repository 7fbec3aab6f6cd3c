// All at once: transfers, stops, restarts, lost and shuffled messages, disks
// that stall, snapshots; and what must be true of the answers and of what went
// over the wire.
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/writes.h"
#include "raft/types.h"

namespace raft {
namespace {

// How many rounds, each of a few ticks and a fault: more at night.
int Rounds() {
  const char* rounds = std::getenv("RAFT_NODE_ROUNDS");
  return rounds == nullptr ? 150 : std::atoi(rounds);
}

// Who spoke as the leader of each term.
class Leaders {
 public:
  void See(const Message& message) {
    if (message.type != MessageType::kApp &&
        message.type != MessageType::kHeartbeat &&
        message.type != MessageType::kSnap) {
      return;
    }
    const auto [it, first] = leaders_.emplace(message.term, message.from);
    if (it->second != message.from) ++rivals;
  }
  size_t terms() const { return leaders_.size(); }
  int rivals = 0;

 private:
  std::map<Term, NodeId> leaders_;
};

TEST(Stress, OneLeaderPerTermAndHonestAnswersThroughTransfersAndStops) {
  std::mt19937_64 random(3);
  Leaders leaders;  // Outlives the cluster, as the network's thread uses it.
  TestCluster cluster(3, [](NodeOptions& options) {
    options.snapshot_every = 20;
    options.log_kept = 5;
    options.batch_delay_max = std::chrono::milliseconds(options.config.id % 2);
  });
  cluster.network().WatchSends(
      [&](const Message& message) { leaders.See(message); });
  TestWrites writes(cluster);
  cluster.network().Lose(3);
  cluster.network().Shuffle(true);
  std::vector<Ticket> transfers;
  for (int round = 0; round < Rounds(); ++round) {
    const NodeId id = 1 + random() % 3;
    const uint64_t choice = random() % 12;
    if (choice == 0) {
      cluster.disk(id).Release();
      cluster.Stop(id);
      cluster.Start(id);
    } else if (choice == 1) {
      cluster.disk(id).Hold();
    } else if (choice < 4) {
      cluster.disk(id).Release();
    } else if (choice < 7) {
      transfers.emplace_back();
      cluster.node(1 + random() % 3)
          .Transfer(id, 30, transfers.back().TakeDone());
    } else {
      for (int i = 0; i < 5; ++i) writes.Begin(id);
    }
    cluster.Tick(random() % 5);
  }
  cluster.network().Lose(0);
  cluster.network().Shuffle(false);
  for (NodeId id = 1; id <= 3; ++id) cluster.disk(id).Release();
  writes.Complete();
  const std::string text = cluster.Converge();
  EXPECT_EQ(writes.Complaint(text), "");
  EXPECT_GT(writes.applied(), 1u);
  cluster.Tick(30);
  for (const Ticket& transfer : transfers) EXPECT_EQ(transfer.times(), 1u);
  EXPECT_EQ(leaders.rivals, 0);
  EXPECT_GT(leaders.terms(), 3u);
}

}  // namespace
}  // namespace raft

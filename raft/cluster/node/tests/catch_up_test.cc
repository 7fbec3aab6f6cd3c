// Members that lag catch up, with bounded traffic and memory.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>

#include "raft/cluster/node/testing/stepped_cluster.h"

namespace raft {
namespace {

void WriteMany(SteppedCluster& cluster, int commands) {
  for (int i = 0; i < commands; ++i) {
    cluster.node(1).Propose(Payload("x"), kElection, [](Answer&&) {});
  }
  cluster.Tick();
}

void KeepNoLog(NodeOptions& options, IndexedListMachine& /*machine*/) {
  options.snapshot_every = 1;
  options.log_kept_max = 0;
}

void TooLargeOnDisk(NodeOptions& options, IndexedListMachine& machine) {
  options.snapshot_every = options.log_kept = options.snapshot_bytes_max = 10;
  machine.on_disk = true;
}

bool IsNoSnapshot(Message& message) {
  return message.type != MessageType::kSnap;
}

// Node 3 misses some entries.
void FallBehind(SteppedCluster& cluster, int commands) {
  cluster.Isolate(3);
  cluster.Tick(3 * kElection);
  WriteMany(cluster, commands);
  cluster.kept.clear();
  cluster.Isolate(kNone);
}

TEST(CatchUp, ReadsDoNotRepeatTheEntriesOfAProbe) {
  SteppedCluster cluster;
  FallBehind(cluster, 100);
  cluster.passes = [&](Message& one) {
    return one.type != MessageType::kApp ||
           (one.entries.empty() && cluster.kept.empty());
  };
  for (int i = 0; i < 100; ++i) {
    cluster.node(1).Read("", kElection, [](Answer&&) {});
    cluster.Run();
  }
  EXPECT_EQ(std::ranges::count_if(
                cluster.kept,
                [](const Message& one) { return !one.entries.empty(); }),
            1);
  cluster.Isolate(kNone);
  cluster.Tick();
  EXPECT_EQ(cluster.TextOf(3), cluster.TextOf(1));
}

TEST(CatchUp, OneSnapshotSufficesHoweverManyEntriesFollowIt) {
  SteppedCluster cluster([](NodeOptions& options, auto& machine) {
    options.snapshot_every = 5000;
    machine.keeps_commands = false;
  });
  FallBehind(cluster, 5000);
  cluster.passes = IsNoSnapshot;
  cluster.Tick();
  for (int i = 0; i < 22; ++i) WriteMany(cluster, 5000);
  ASSERT_EQ(cluster.kept.size(), 1);
  cluster.Deliver(cluster.kept);
  cluster.Tick();
  EXPECT_EQ(cluster.At(3).applied, cluster.At(1).applied);
}

// Node 3 is silent for so many election timeouts after its snapshot was sent.
// Returns whether the leader has made a checkpoint by then.
bool GivesUpTransferAfter(uint64_t timeouts) {
  SteppedCluster cluster([](NodeOptions& options, auto& machine) {
    options.snapshot_log_bytes_min = options.log_kept = 10;
    options.log_kept_max = 10;
    machine.on_disk = true;
  });
  cluster.Propose(1, std::string(100'000, 'x'));
  FallBehind(cluster, 100);
  cluster.passes = IsNoSnapshot;
  cluster.Tick(3);
  EXPECT_EQ(cluster.At(1).snapshot_counts.sent, 1U);
  const uint64_t checkpoints = cluster.At(1).snapshot_counts.checkpoints;
  cluster.Isolate(3);
  WriteMany(cluster, 2);
  cluster.Tick(timeouts * kElection);
  return cluster.At(1).snapshot_counts.checkpoints > checkpoints;
}

TEST(CatchUp, ATransferWaitsAsLongAsItsReceiver) {
  EXPECT_FALSE(GivesUpTransferAfter(299));
  EXPECT_TRUE(GivesUpTransferAfter(301));
}

TEST(CatchUp, TheThirdSnapshotInARowIsReported) {
  SteppedCluster cluster(KeepNoLog);
  FallBehind(cluster, 1);
  cluster.passes = IsNoSnapshot;
  for (int snapshot = 1; snapshot <= 3; ++snapshot) {
    cluster.Tick(2);
    EXPECT_EQ(
        cluster.At(1).complaint.contains("member 3 needs one snapshot after"),
        snapshot == 3);
    WriteMany(cluster, 1);
    cluster.Deliver(std::exchange(cluster.kept, {}));
  }
  cluster.Isolate(kNone);
  cluster.Deliver(cluster.kept);
  cluster.Tick(3);
  EXPECT_EQ(cluster.At(1).complaint, "");
}

TEST(CatchUp, EveryMemberKeepsTheLogWhereASnapshotMayBeTooLarge) {
  for (const NodeId leader : {1, 2}) {
    SteppedCluster cluster(TooLargeOnDisk);
    FallBehind(cluster, 100);
    ASSERT_GT(cluster.At(leader).snapshot_counts.checkpoints, 0);
    cluster.Transfer(1, leader);
    cluster.Tick(2);
    EXPECT_EQ(cluster.TextOf(3), cluster.TextOf(1));
    WriteMany(cluster, 20);
    EXPECT_GT(cluster.At(leader).first, 100);
  }
}

TEST(CatchUp, ASnapshotThatIsTooLargeIsReportedAndRarelyTriedAgain) {
  SteppedCluster cluster([](NodeOptions& options, auto& machine) {
    TooLargeOnDisk(options, machine);
    options.log_kept_max = 10;
  });
  FallBehind(cluster, 100);
  cluster.Tick(2);
  for (int tick = 0; tick < 600; ++tick) {
    WriteMany(cluster, 1);
    ASSERT_TRUE(cluster.At(1).complaint.contains("at most 10 can be"));
  }
  EXPECT_EQ(cluster.At(1).snapshot_counts.failed, 6);
  EXPECT_GT(cluster.At(1).first, 650);
}

TEST(CatchUp, AHungMemberKeepsNoQueueOfSnapshots) {
  for (const bool log_hangs : {true, false}) {
    SteppedCluster cluster(KeepNoLog);
    cluster.StallApply(3);
    for (int i = 0; i < 20; ++i) {
      FallBehind(cluster, 2);
      cluster.passes = [&](Message& one) {
        if (log_hangs && !IsNoSnapshot(one)) cluster.disk(3).Hold();
        return true;
      };
      cluster.Tick(2);
    }
    ASSERT_GT(cluster.At(1).snapshot_counts.sent, 10);
    cluster.Isolate(kNone);
    Ticket read;
    cluster.node(3).Read("", kElection, read.TakeDone());
    cluster.disk(3).Release();
    cluster.Tick(2);
    EXPECT_TRUE(!log_hangs || cluster.At(3).snapshot_counts.received == 2);
    cluster.StallApply(3, false);
    cluster.Tick(2);
    EXPECT_EQ(cluster.machine(3).restores, 2);
    EXPECT_TRUE(read.answer().value == cluster.TextOf(1));
  }
}

TEST(CatchUp, AHungLogKeepsABoundedNumberOfResponses) {
  SteppedCluster cluster;
  cluster.disk(3).Hold();
  cluster.Propose(1, "x");
  cluster.Tick(20'000);
  cluster.Isolate(3);
  cluster.disk(3).Release();
  cluster.Run();
  EXPECT_GT(cluster.kept.size(), 1000);
  EXPECT_LE(cluster.kept.size(), 16'384);
}

}  // namespace
}  // namespace raft

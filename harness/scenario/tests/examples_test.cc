// The scenarios of docs/scenarios.md, on the core and on the threaded node.
#include <gtest/gtest.h>

#include <string>

#include "harness/scenario/test_cluster.h"

namespace {

using enum raft::MessageType;

class Example : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(, Example,
                         testing::Values("drive=atomic", "drive=node"));

TEST_P(Example, LeaderIsRemovedDuringASnapshot) {
  harness::TestCluster cluster({.nodes = 3, .set = {GetParam()}});
  cluster.Elect(1);
  cluster.Isolate(3);
  cluster.Write(1, "x");
  cluster.Compact(1);
  const auto snapshot = cluster.Hold({.to = 3, .type = kSnap});
  cluster.Heal();
  cluster.RunUntil(snapshot);
  cluster.Remove(1);
  EXPECT_TRUE(cluster.Fuzz({.runs = 200}));
  EXPECT_TRUE(cluster.Explore({.crashes = 1, .deviations = 2}));
}

// Raft paper, figure 8: an entry of an earlier term on a majority is
// overwritten.
TEST_P(Example, Figure8) {
  harness::TestCluster cluster(
      {.nodes = 5, .set = {GetParam(), "max_size_per_message=1"}});
  cluster.Elect(1);
  cluster.Partition({1, 2});  // (a) The write reaches only node 2.
  cluster.StartWrite(1, "x");
  const raft::Index write = cluster.Status(1).last_index;
  cluster.Crash(1);  // (b) Node 5 puts another entry at that index.
  const auto from_5 = cluster.Hold({.from = 5, .type = kApp});
  cluster.Elect(5);
  cluster.Crash(5);  // (c) Node 1 copies only the write to node 3.
  cluster.Restart(1);
  cluster.Heal();
  cluster.Cut(1, 4);
  const auto to_3 = cluster.Hold({.from = 1, .to = 3, .type = kApp});
  cluster.Elect(1);
  while (cluster.Status(3).last_index < write) cluster.Deliver(to_3);
  EXPECT_LT(cluster.Status(1).commit, write);
  cluster.Crash(1);  // (d) Node 5 overwrites it.
  cluster.Restart(5);
  cluster.Elect(5);
  cluster.Release(from_5);
  EXPECT_EQ(cluster.Read(3, "x"), "");
}

}  // namespace

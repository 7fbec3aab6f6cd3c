// WaitForLeader, on_leader_change and TakeSnapshot.
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <utility>
#include <vector>

#include "raft/cluster/node/node.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/writes.h"

namespace raft {
namespace {

Result<NodeId> WaitWhileTicking(TestCluster& cluster, uint64_t ticks) {
  Node& node = cluster.node(1);
  auto leader =
      std::async(std::launch::async, [&] { return node.WaitForLeader(ticks); });
  EXPECT_TRUE(cluster.Until([&] {
    return leader.wait_for(std::chrono::seconds(0)) ==
           std::future_status::ready;
  }));
  return leader.get();
}

TEST(WaitForLeader, EndsWithTheDeadlineTheLeaderOrTheStop) {
  // NOLINTNEXTLINE(misc-const-correctness): clang-tidy 19 misses the calls.
  TestCluster cluster(2);
  cluster.Stop(2);
  EXPECT_EQ(WaitWhileTicking(cluster, 3).error().code, ErrorCode::kUnavailable);
  cluster.Start(2);
  const NodeId leader = WaitWhileTicking(cluster, kUnlimited).value();
  EXPECT_EQ(leader, cluster.Leader());
  ASSERT_TRUE(cluster.node(1).Stop());
  EXPECT_EQ(cluster.node(1).WaitForLeader(1).error().code, ErrorCode::kStopped);
}

TEST(OnLeaderChange, ReportsEachLeaderOnceAndThenTheStop) {
  using Reports = std::vector<std::pair<NodeId, Term>>;
  Reports seen;
  TestCluster cluster(2, [&](NodeOptions& options) {
    if (options.config.id != 1) return;
    options.on_leader_change = [&](NodeId leader, Term term) {
      seen.emplace_back(leader, term);
    };
  });
  TestWrites(cluster).Complete();
  const NodeId first = cluster.Leader();
  const Term term = cluster.node(first).GetGlance().term;
  Ticket ticket;
  cluster.node(first).Transfer(3 - first, kUnlimited, ticket.TakeDone());
  ASSERT_EQ(cluster.Wait(ticket).outcome, Outcome::kApplied);
  cluster.Tick(3);
  cluster.Stop(1);
  EXPECT_EQ(seen, (Reports{{first, term},
                           {kNone, term + 1},
                           {3 - first, term + 1},
                           {kNone, term + 1}}));
}

TEST(TakeSnapshot, CompactsOnceAndReportsAFailure) {
  TestCluster cluster(1, [](NodeOptions& options) {
    options.snapshot_every = 0;
    options.log_kept = 0;
  });
  Node& node = cluster.node(cluster.Leader());
  const EntryId place = node.Propose(Payload("a"), 1).place;
  EXPECT_EQ(node.TakeSnapshot(1).place, place);
  EXPECT_EQ(node.TakeSnapshot(1).place, place);
  EXPECT_EQ(node.GetGlance().first, place.index + 1);
  EXPECT_EQ(node.GetGlance().snapshot_counts.saved, 1U);
  cluster.machine(1).on_picture = []() -> Result<void> {
    return Fail(ErrorCode::kIo, "no room");
  };
  node.Propose(Payload("b"), 1);
  const Answer failed = node.TakeSnapshot(1);
  EXPECT_EQ(failed.outcome, Outcome::kRefused);
  EXPECT_EQ(failed.detail, "no room");
  cluster.Start(2, /*founds=*/false);
  EXPECT_EQ(cluster.node(2).TakeSnapshot(1).reason, Reason::kBusy);
}

}  // namespace
}  // namespace raft

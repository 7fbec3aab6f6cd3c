// Snapshots keep the log bounded in bytes, and never outgrow their reader.
#include <gtest/gtest.h>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/log_sizes.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/gate.h"
#include "raft/types.h"

namespace raft {
namespace {

constexpr size_t kCommandBytes = 10'000;

Answer Write(TestCluster& cluster, NodeId at, size_t bytes = kCommandBytes) {
  static uint64_t number = 0;
  std::string command = std::to_string(++number);
  command.resize(bytes, 'x');
  Ticket ticket;
  cluster.node(at).Propose(Payload(command), kElection, ticket.TakeDone());
  return cluster.Wait(ticket);
}

// Writes, and returns the index of each snapshot. `is_due` says whether one
// must follow the write, given the entries since the last one and its index.
template <typename IsDue>
std::vector<Index> SnapshotsOf(TestCluster& cluster, int writes, IsDue is_due) {
  std::vector<Index> snapshots = {0};
  const NodeId leader = cluster.Leader();
  for (int i = 0; i < writes; ++i) {
    const Index index = Write(cluster, leader).place.index;
    if (is_due(index - snapshots.back(), snapshots.back())) {
      EXPECT_TRUE(cluster.Until([&] {
        return cluster.node(leader).GetGlance().snapshot > snapshots.back();
      })) << "no snapshot at "
          << index;
      if (testing::Test::HasFailure()) break;
    }
    const Index newest = cluster.node(leader).GetGlance().snapshot;
    if (newest > snapshots.back()) snapshots.push_back(newest);
  }
  return {snapshots.begin() + 1, snapshots.end()};
}

// Entries 1 and 2 are the membership and the leader's empty entry. Each command
// stays in ListMachine's state, so the distance between snapshots doubles.
TEST(LogBounds, ASnapshotIsDueWhenTheLogIsAsLargeAsTheLastOne) {
  TestCluster cluster(1, [](NodeOptions& options) {
    options.snapshot_log_bytes_min = 5 * kCommandBytes;
  });
  const auto is_due = [](Index since, Index last) {
    return since >= (last == 0 ? 7 : last - 2);
  };
  EXPECT_EQ(SnapshotsOf(cluster, 50, is_due),
            (std::vector<Index>{7, 12, 22, 42}));
}

TEST(LogBounds, AnExplicitCountIgnoresBytes) {
  TestCluster cluster(1, [](NodeOptions& options) {
    options.snapshot_log_bytes_min = kCommandBytes;
    options.snapshot_every = 20;
  });
  const auto is_due = [](Index since, Index) { return since >= 20; };
  EXPECT_EQ(SnapshotsOf(cluster, 50, is_due), (std::vector<Index>{20, 40}));
}

TEST(LogBounds, TheLogKeptBehindASnapshotIsBoundedInBytes) {
  TestCluster cluster(1, [](NodeOptions& options) {
    options.snapshot_every = 20;
    options.log_kept_bytes = 3 * (kCommandBytes + LogSizes::kOverheadBytes);
  });
  const auto is_due = [](Index since, Index) { return since >= 20; };
  ASSERT_EQ(SnapshotsOf(cluster, 18, is_due), std::vector<Index>{20});
  EXPECT_EQ(cluster.node(1).GetGlance().first, 18U);
}

// A follower keeps answering heartbeats, but its disk stores nothing.
TEST(LogBounds, TheLogKeptForALaggingPeerIsBoundedInBytes) {
  constexpr uint64_t kEntryBytes = kCommandBytes + LogSizes::kOverheadBytes;
  TestCluster cluster(3, [](NodeOptions& options) {
    options.snapshot_every = 10;
    options.log_kept = 0;
    options.log_kept_bytes_max = 20 * kEntryBytes;
  });
  const NodeId leader = cluster.Leader();
  const NodeId lagging = leader % 3 + 1;
  cluster.Converge();
  cluster.machine(leader).keeps_commands = false;
  cluster.disk(lagging).Hold();
  const auto is_due = [](Index since, Index) { return since >= 10; };
  const Index last = SnapshotsOf(cluster, 26, is_due).back();
  EXPECT_EQ(cluster.node(leader).GetGlance().first, last - 19);
  cluster.disk(lagging).Release();
}

TEST(LogBounds, NothingIsCompactedBehindASnapshotThatIsTooLarge) {
  TestCluster cluster(1, [](NodeOptions& options) {
    options.snapshot_every = 3;
    options.log_kept = 0;
    options.snapshot_bytes_max = 100;
  });
  Node& node = cluster.node(cluster.Leader());
  Write(cluster, 1, 99);  // With its newline, exactly the limit.
  ASSERT_TRUE(cluster.Until([&] { return node.GetGlance().snapshot == 3; }));
  for (int i = 0; i < 3; ++i) Write(cluster, 1, 1);
  ASSERT_TRUE(cluster.Until([&] {
    return !node.GetGlance().complaint.empty() || node.GetGlance().snapshot > 3;
  }));
  const Glance glance = node.GetGlance();
  EXPECT_TRUE(glance.complaint.contains("has 106 bytes, and at most 100"));
  EXPECT_FALSE(glance.complaint.ends_with("; "));
  EXPECT_EQ(glance.first, 4U);
  EXPECT_FALSE(glance.stopped);
}

TEST(LogBounds, AdmissionCountsWhatIsNotAppliedYet) {
  TestCluster cluster(1, [](NodeOptions& options) {
    options.admit = [](std::string_view, const LogLoad& load) -> Result<void> {
      if (load.unapplied_bytes < 3 * kCommandBytes) return {};
      return Fail(ErrorCode::kIo, "full");
    };
  });
  Node& node = cluster.node(cluster.Leader());
  Gate gate;
  gate.Close();
  cluster.machine(1).on_apply = [&](const Entry&) { gate.Pass(); };
  std::vector<Ticket> tickets(4);
  for (Ticket& ticket : tickets) {
    node.Propose(Payload(std::string(kCommandBytes, 'x')), 100 * kElection,
                 ticket.TakeDone());
  }
  (void)node.GetStatus();
  gate.Open();
  EXPECT_EQ(cluster.Wait(tickets[2]).outcome, Outcome::kApplied);
  EXPECT_EQ(cluster.Wait(tickets[3]).reason, Reason::kNoSpace);
  EXPECT_EQ(Write(cluster, 1).outcome, Outcome::kApplied);
  cluster.Stop(1);
}

TEST(LogBounds, TheLeaderAdmitsForwardedCommandsToo) {
  std::atomic<NodeId> full = kNone;
  TestCluster cluster(3, [&](NodeOptions& options) {
    options.config.disable_proposal_forwarding = false;
    options.admit = [&full, id = options.config.id](
                        std::string_view, const LogLoad&) -> Result<void> {
      if (id != full) return {};
      return Fail(ErrorCode::kIo, "full");
    };
  });
  const NodeId leader = cluster.Leader();
  cluster.Tick();
  EXPECT_EQ(Write(cluster, leader % 3 + 1).outcome, Outcome::kApplied);
  const std::string before = cluster.Converge();
  full = leader;
  EXPECT_EQ(Write(cluster, leader % 3 + 1).reason, Reason::kNoSpace);
  EXPECT_EQ(cluster.Converge(), before);
}

EntryList EntriesOf(Index first, Index last, size_t bytes) {
  EntryList entries;
  for (Index index = first; index <= last; ++index) {
    entries.push_back(
        {.index = index, .data = Payload(std::string(bytes, 'x'))});
  }
  return entries;
}

TEST(LogSizes, FollowsAppendsOverwritesAndCompaction) {
  constexpr uint64_t kEach = 5000;
  constexpr size_t kData = kEach - LogSizes::kOverheadBytes;
  LogSizes sizes;
  sizes.Add(EntriesOf(1, 10, kData));
  EXPECT_EQ(sizes.BytesAfter(4), 6 * kEach);
  EXPECT_EQ(sizes.FirstWithin(8, 2 * kEach), 7U);
  EXPECT_EQ(sizes.FirstWithin(8, 2 * kEach - 1), 8U);
  EXPECT_EQ(sizes.FirstWithin(8, 0), 9U);
  sizes.Add(EntriesOf(6, 6, kData));
  EXPECT_EQ(sizes.BytesAfter(4), 2 * kEach);
  sizes.DropThrough(5);
  EXPECT_EQ(sizes.BytesAfter(0), kEach);
  EXPECT_EQ(sizes.FirstWithin(6, kEach), 1U);
}

TEST(LogSizes, IsWithinOneStepForSmallEntries) {
  LogSizes sizes;
  sizes.Add(EntriesOf(1, 10'000, 100 - LogSizes::kOverheadBytes));
  for (Index index = 0; index <= 10'000; index += 97) {
    EXPECT_GE(sizes.BytesAfter(index), (10'000 - index) * 100);
    EXPECT_LE(sizes.BytesAfter(index), (10'000 - index) * 100 + 4096);
  }
}

}  // namespace
}  // namespace raft

#include "raft/cluster/node/loop/lease_promise.h"

#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/types.h"

// clang-tidy 19 overlooks the calls that change these tests' variables.
// NOLINTBEGIN(misc-const-correctness)
namespace raft {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

constexpr uint64_t kLong = 5 * kElection;

void UseLeases(NodeOptions& options, uint64_t timeout) {
  options.config.read_only_option = ReadOnlyOption::kLeaseBased;
  options.config.lease_margin = 2;
  options.config.election_tick = timeout;
}

// Cuts leader 1 off, and returns for how many ticks it still answers reads.
uint64_t LeaseTicks(TestCluster& cluster) {
  Ticket transfer;
  cluster.node(cluster.Leader()).Transfer(1, kLong, transfer.TakeDone());
  EXPECT_EQ(cluster.Wait(transfer).outcome, Outcome::kApplied);
  cluster.Tick(2 * kLong);
  Ticket connected;
  cluster.node(1).Read("", kLong, connected.TakeDone());
  EXPECT_EQ(cluster.Wait(connected).outcome, Outcome::kApplied);
  cluster.network().Cut(1);
  for (uint64_t ticks = 0;; ++ticks) {
    Ticket read;
    cluster.node(1).Read("", 1, read.TakeDone());
    // The queries of a node run in order.
    for (int i = 0; i < 2; ++i) (void)cluster.TextOf(1);
    if (read.answer().outcome != Outcome::kApplied) return ticks;
    cluster.Tick();
  }
}

uint64_t LeaseTicksWithVoters(const std::function<void(NodeOptions&)>& adapt) {
  TestCluster cluster(3, [&](NodeOptions& options) {
    UseLeases(options, kLong);
    // Only the test lets ticks pass.
    options.tick = hours(2);
    options.clock = [] { return hours(0); };
    if (options.config.id != 1) adapt(options);
  });
  return LeaseTicks(cluster);
}

TEST(LeasePromise, ALeaseLastsOnlyAsLongAsTheVotersHavePromised) {
  EXPECT_EQ(LeaseTicksWithVoters([](NodeOptions&) {}), kLong - 2);
  EXPECT_EQ(LeaseTicksWithVoters(
                [](NodeOptions& voter) { UseLeases(voter, kElection); }),
            kElection - 2);
  EXPECT_EQ(LeaseTicksWithVoters(
                [](NodeOptions& voter) { UseLeases(voter, kLong + 20); }),
            kLong - 2);
  EXPECT_EQ(
      LeaseTicksWithVoters([](NodeOptions& voter) { voter.tick = hours(1); }),
      ((kLong - 1) / 2) - 2);
}

TEST(LeasePromise, AVoterThatStatesNoneHasPromisedNothing) {
  EXPECT_EQ(LeaseTicksWithVoters([](NodeOptions& voter) {
              voter.config.read_only_option = ReadOnlyOption::kSafe;
            }),
            0);
}

TEST(LeasePromise, AStoreThatWouldForgetItMakesNone) {
  struct DurableWithoutIdentity : MemoryLog {
    bool is_volatile() const override { return false; }
  };
  TestCluster cluster(
      3, [](NodeOptions& options) { UseLeases(options, kElection); },
      [](NodeId) { return std::make_unique<DurableWithoutIdentity>(); });
  EXPECT_EQ(LeaseTicks(cluster), 0);
}

TEST(LeasePromise, ConversionsRoundToTheSafeSide) {
  const LeasePromise promise = {.ticks = 10, .tick = milliseconds(100)};
  EXPECT_EQ(TicksWithin(promise, milliseconds(100)), 10);
  EXPECT_EQ(TicksWithin(promise, milliseconds(7)), 128);
  EXPECT_EQ(TicksWithin(promise, milliseconds(0)), 0);
  EXPECT_EQ(TicksWithin({.ticks = 10}, milliseconds(100)), 0);
  EXPECT_EQ(TicksCovering(promise, milliseconds(100)), 10);
  EXPECT_EQ(TicksCovering(promise, milliseconds(7)), 143);
}

TEST(LeasePromise, SurvivesARestartWithAShorterTimeoutOrWithoutLeases) {
  for (const bool keeps_leases : {true, false}) {
    const std::string root = testing::TempDir() + "/lease_promise/";
    std::filesystem::remove_all(root);
    std::filesystem::create_directories(root);
    bool restarted = false;
    TestCluster cluster(
        3,
        [&](NodeOptions& options) {
          if (restarted && !keeps_leases) return;
          UseLeases(options, restarted ? kElection : kLong);
        },
        [&](NodeId id) {
          durable::DiskOptions disk;
          disk.log_directory = root + "log" + std::to_string(id);
          disk.snapshot_directory = root + "snap" + std::to_string(id);
          disk.log.segment_bytes = 4096;
          return DiskLog::Open(
                     disk,
                     [] {
                       return std::make_unique<durable::PosixFileSystem>(false);
                     })
              .value();
        });
    const NodeId leader = cluster.Leader();
    const NodeId voter = (leader % 3) + 1;
    Ticket write;
    cluster.node(leader).Propose(Payload("x"), kUnlimited, write.TakeDone());
    ASSERT_EQ(cluster.Wait(write).outcome, Outcome::kApplied);
    ASSERT_EQ(cluster.Converge(), "x\n");
    cluster.network().Cut(leader);
    restarted = true;
    for (const NodeId id : {voter, (voter % 3) + 1}) {
      cluster.Stop(id);
      cluster.Start(id);
    }
    const Term term = cluster.node(voter).GetStatus().value().hard_state.term;
    cluster.Tick(kLong - 1);
    ASSERT_EQ(cluster.node(voter).GetGlance().term, term);
    ASSERT_TRUE(cluster.Until(
        [&] { return cluster.node(voter).GetGlance().term > term; }));
    cluster.Stop(voter);
    durable::PosixFileSystem files;
    const auto stored = durable::ReadFile(
        files, root + "snap" + std::to_string(voter) + "/identity");
    EXPECT_EQ(DecodeIdentityRecord(stored.value()).value().promise.ticks,
              keeps_leases ? kElection : 0);
  }
}

}  // namespace
}  // namespace raft
// NOLINTEND(misc-const-correctness)

// A node with plain options and the least of a state machine is safe.
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>

#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/recovery.h"
#include "raft/cluster/node/testing/stepped_cluster.h"
#include "raft/transport/exchange.h"

namespace raft {
namespace {

TEST(Defaults, TheOthersWriteAfterTheLeaderIsRemoved) {
  SteppedCluster cluster([](NodeOptions& options, auto&) {
    const NodeId id = options.config.id;
    options.config = Config();
    options.config.id = id;
  });
  cluster.Change(1, ChangeOf(ConfChangeType::kRemoveNode, 1));
  cluster.Tick(10 * kElection);
  EXPECT_EQ(cluster.Propose(2, "x").answer().outcome, Outcome::kApplied);
}

TEST(Defaults, ANearlyFullDiskRefusesCommands) {
  SteppedCluster cluster;
  cluster.disk(2).SetFull(true);
  EXPECT_EQ(cluster.Propose(2, "x").answer().reason, Reason::kNoSpace);
  cluster.disk(2).SetFull(false);
  EXPECT_EQ(cluster.Propose(2, "x").answer().outcome, Outcome::kApplied);
}

TEST(Defaults, AStateOnDiskThatCannotFlushKeepsItsLog) {
  struct Unflushed : ListMachine {
    Result<std::string> Apply(const Entry& entry) override {
      index = entry.index;
      return ListMachine::Apply(entry);
    }
    Result<std::string> Changed(const Entry& entry,
                                const MembershipChange& change) override {
      index = entry.index;
      return ListMachine::Changed(entry, change);
    }
    std::optional<Index> DurableIndex() override { return index; }
    Index index = 0;
  } machine;
  NodeOptions options = TestOptions(1, 1);
  options.tick = std::chrono::milliseconds(1);
  options.snapshot_every = 5;
  options.log_kept = 0;
  Exchange network;
  Exchange::Line line(network, 1);
  const auto node =
      Node::Start(options, std::make_unique<MemoryLog>(), line, machine)
          .value();
  node->WaitForLeader(kUnlimited / 2).value();
  Answer answer;
  for (int i = 0; i < 1000 && answer.reason != Reason::kStopped; ++i) {
    answer = node->Propose(Payload("x"), kUnlimited / 2);
  }
  (void)node->Stop();
  EXPECT_TRUE(
      node->GetGlance().complaint.contains("must implement FlushState"));
  EXPECT_EQ(node->GetGlance().first, 1U);
}

TEST(Defaults, RecoveredMembersGetDifferentIds) {
  EXPECT_NE(NewCluster().random, NewCluster().random);
}

}  // namespace
}  // namespace raft

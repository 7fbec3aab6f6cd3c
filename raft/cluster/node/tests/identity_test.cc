// Nodes on real files whose directories are wiped, rolled back or mixed up.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/transport/exchange.h"
#include "raft/types.h"

namespace raft {
namespace {

namespace fs = std::filesystem;

class ClusterIdentity : public testing::Test {
 protected:
  using Adapt = std::function<void(NodeOptions&)>;
  struct Member {
    ListMachine machine;
    std::unique_ptr<Exchange::Line> line;
    std::unique_ptr<Node> node;
  };

  void SetUp() override { fs::create_directories(root_); }
  void TearDown() override {
    members_.clear();
    fs::remove_all(root_);
  }

  static void Joins(NodeOptions& options) { options.founders.clear(); }
  static void HasNoIds(NodeOptions& options) {
    options.identity = IdentityMode::kOff;
  }

  fs::path Directory(NodeId id) const { return root_ / std::to_string(id); }
  Node& At(NodeId id) { return *members_.at(id).node; }
  std::string Complaint(NodeId id) { return At(id).GetGlance().complaint; }
  void Stop(NodeId id) { members_.erase(id); }
  void Wipe(NodeId id) {
    Stop(id);
    fs::remove_all(Directory(id));
  }

  Result<std::unique_ptr<LogStore>> OpenLog(NodeId id,
                                            const NodeOptions& options) {
    if (in_memory_ == id) return std::make_unique<MemoryLog>();
    fs::create_directories(Directory(id));
    durable::DiskOptions disk;
    disk.log_directory = Directory(id) / "log";
    disk.snapshot_directory = Directory(id) / "snap";
    disk.log.segment_bytes = 4096;
    return DiskLog::Open(
        disk, [] { return std::make_unique<durable::PosixFileSystem>(false); },
        options.founders);
  }

  // Returns why the member does not start; empty if it does.
  std::string Start(NodeId id, const Adapt& adapt = nullptr) {
    NodeOptions options = TestOptions(id, 3);
    options.snapshot_every = snapshot_every_;
    options.log_kept = 0;
    options.identity = mode_;
    if (adapt != nullptr) adapt(options);
    auto log = OpenLog(id, options);
    if (!log) return std::string(log.error().Text());
    Member& member = members_[id];
    member.line = std::make_unique<Exchange::Line>(exchange_, id);
    auto node =
        Node::Start(options, *std::move(log), *member.line, member.machine);
    if (!node) {
      members_.erase(id);
      return std::string(node.error().Text());
    }
    member.node = *std::move(node);
    return "";
  }

  void Tick(uint64_t ticks = 1) {
    for (; ticks > 0; --ticks) {
      for (auto& [id, member] : members_) member.node->Tick();
      for (auto& [id, member] : members_) (void)member.node->GetStatus();
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  }
  bool Until(const std::function<bool()>& holds) {
    for (int i = 0; i < 10'000 && !holds(); ++i) Tick();
    return holds();
  }

  // Repeats the call that `begin` makes until a leader applies it; returns the
  // leader.
  NodeId AtLeader(const std::function<void(Node&, Done)>& begin) {
    NodeId leader = kNone;
    EXPECT_TRUE(Until([&] {
      for (auto& [id, member] : members_) {
        if (leader != kNone) break;
        if (member.node->GetGlance().soft_state.role != Role::kLeader) continue;
        Ticket ticket;
        begin(*member.node, ticket.TakeDone());
        Until([&] { return ticket.times() > 0; });
        if (ticket.answer().outcome == Outcome::kApplied) leader = id;
      }
      return leader != kNone;
    }));
    return leader;
  }
  NodeId Write(const std::string& command = "x") {
    return AtLeader([&](Node& node, Done done) {
      node.Propose(Payload(command), 10 * kElection, std::move(done));
    });
  }
  void Change(ConfChangeType type, NodeId id) {
    AtLeader([&](Node& node, Done done) {
      node.Change(ChangeOf(type, id), 10 * kElection, std::move(done));
    });
  }
  bool Knows(NodeId id, size_t directories) {
    return Until([&] {
      return At(id).GetIdentity().registry.directories.size() == directories;
    });
  }
  bool Stops(NodeId id) {
    return Until([&] { return At(id).GetGlance().stopped; });
  }
  bool Reports(NodeId id, const std::string& text) {
    return Until([&] { return Complaint(id).contains(text); });
  }
  bool Applies(NodeId id, const std::string& command) {
    return Until([&] {
      return At(id).ReadLocally("", kElection).value.contains(command);
    });
  }
  void Found() {
    for (NodeId id = 1; id <= 3; ++id) ASSERT_EQ(Start(id), "");
    for (NodeId id = 1; id <= 3; ++id) ASSERT_TRUE(Knows(id, 3));
  }

  const fs::path root_ = fs::path(testing::TempDir()) / "identity";
  uint64_t snapshot_every_ = 0;
  IdentityMode mode_ = IdentityMode::kChecked;
  NodeId in_memory_ = kNone;
  Exchange exchange_;
  std::map<NodeId, Member> members_;
};

TEST_F(ClusterIdentity, LibraryEntriesNeverReachTheStateMachine) {
  Found();
  const NodeId leader = Write("only");
  EXPECT_FALSE(At(leader).ReadLocally("", 1).value.contains("raftproof"));
  EXPECT_EQ(At(leader).Propose(Payload(EncodeRegistryEntry({})), 1).reason,
            Reason::kRejected);
}

// No leader sees member 2 between the wipe and the election.
TEST_F(ClusterIdentity, AWipedMemberCannotElectOneThatMissedAWrite) {
  Found();
  Stop(3);
  Write("acknowledged");
  Stop(1);
  Wipe(2);
  ASSERT_EQ(Start(2), "");
  ASSERT_EQ(Start(3), "");
  ASSERT_TRUE(Stops(2));
  EXPECT_TRUE(Complaint(2).contains("knows it by another data directory"));
  EXPECT_TRUE(Reports(3, "peer 2 is refused: it runs on another data"));
  Stop(2);
  EXPECT_TRUE(Start(2).contains("remove member 2"));
  ASSERT_EQ(Start(1), "");
  EXPECT_TRUE(Applies(3, "acknowledged"));
}

TEST_F(ClusterIdentity, ARolledBackMemberStopsNowAndAtEveryLaterStart) {
  // Members 2 and 3 never campaign, so member 1 stays the leader.
  const Adapt patient = [](NodeOptions& options) {
    options.config.election_tick = options.config.id == 1 ? 200 : 1'000'000;
    options.config.check_quorum = false;
  };
  for (NodeId id = 1; id <= 3; ++id) ASSERT_EQ(Start(id, patient), "");
  ASSERT_TRUE(Knows(2, 3));
  Stop(2);
  fs::copy(Directory(2), root_ / "copy", fs::copy_options::recursive);
  ASSERT_EQ(Start(2, patient), "");
  Stop(3);
  Write("later");
  Wipe(2);
  fs::rename(root_ / "copy", Directory(2));
  ASSERT_EQ(Start(2, patient), "");
  ASSERT_TRUE(Stops(2));
  for (int start = 0; start < 2; ++start) {
    Stop(2);
    EXPECT_TRUE(Start(2).contains("restored from an older copy"));
  }
}

TEST_F(ClusterIdentity, AMemberWhoseLogIsGoneDoesNotStart) {
  Found();
  Stop(2);
  fs::remove_all(Directory(2) / "log");
  EXPECT_TRUE(Start(2).contains("shows that this member had a log"));
  EXPECT_FALSE(fs::exists(Directory(2) / "log"));
}

TEST_F(ClusterIdentity, ACorruptIdentityFileIsReportedAndKept) {
  Found();
  Stop(2);
  fs::resize_file(Directory(2) / "snap/identity", 30);
  EXPECT_TRUE(Start(2).contains("'identity' in the snapshot directory"));
  EXPECT_EQ(fs::file_size(Directory(2) / "snap/identity"), 30U);
}

TEST_F(ClusterIdentity, ANewMemberThatFoundsItsOwnClusterIsRefused) {
  Found();
  Change(ConfChangeType::kAddNode, 4);
  ASSERT_EQ(
      Start(4, [](auto& options) { options.founders.push_back({4, {}}); }), "");
  EXPECT_TRUE(Reports(4, "it has other initial members"));
  EXPECT_TRUE(Reports(Write("joined"), "peer 4 is refused"));
  Wipe(4);
  ASSERT_EQ(Start(4, Joins), "");
  EXPECT_TRUE(Applies(4, "joined"));
  EXPECT_TRUE(Until(
      [&] { return (Complaint(1) + Complaint(2) + Complaint(3)).empty(); }));
}

TEST_F(ClusterIdentity, AForeignLogIsNoticedWithoutIds) {
  for (NodeId id = 1; id <= 3; ++id) ASSERT_EQ(Start(id, HasNoIds), "");
  Change(ConfChangeType::kAddNode, 4);
  ASSERT_EQ(Start(4,
                  [](NodeOptions& options) {
                    HasNoIds(options);
                    options.founders.push_back({4, {}});
                  }),
            "");
  ASSERT_TRUE(Stops(4));
  EXPECT_TRUE(Complaint(4).contains("committed entry 4 differs"));
  Stop(4);
  EXPECT_EQ(Start(4, HasNoIds), "") << "the leader may be the foreign one";
}

TEST_F(ClusterIdentity, AClusterThatIsFoundedAgainRefusesAnOldMember) {
  mode_ = IdentityMode::kDerivedClusterId;
  Found();
  Stop(3);
  Wipe(1);
  Wipe(2);
  for (NodeId id = 1; id <= 2; ++id) ASSERT_EQ(Start(id), "");
  for (NodeId id = 1; id <= 2; ++id) ASSERT_TRUE(Knows(id, 2));
  ASSERT_EQ(Start(3), "");
  EXPECT_TRUE(Reports(3, "was created again"));
  EXPECT_TRUE(Reports(Write("second"), "was created again"));
  EXPECT_EQ(At(3).GetGlance().soft_state.lead, kNone);
}

TEST_F(ClusterIdentity, AMemberWithoutIdsIsRefusedUntilItSendsThem) {
  Found();
  Stop(3);
  ASSERT_EQ(Start(3, HasNoIds), "");
  EXPECT_TRUE(Reports(Write("refused"), "peer 3 is refused: it sends no ids"));
  Stop(3);
  ASSERT_EQ(Start(3), "");
  EXPECT_TRUE(Applies(3, "refused"));
}

TEST_F(ClusterIdentity, AWipeIsNoticedAlthoughAnInitialMemberHasNeverStarted) {
  for (NodeId id = 1; id <= 2; ++id) ASSERT_EQ(Start(id), "");
  for (NodeId id = 1; id <= 2; ++id) ASSERT_TRUE(Knows(id, 2));
  Wipe(2);
  ASSERT_EQ(Start(2), "");
  ASSERT_TRUE(Stops(2));
  EXPECT_TRUE(Complaint(2).contains("knows it by another data directory"));
}

TEST_F(ClusterIdentity, IdsSurviveCompactionAndTravelWithASnapshot) {
  snapshot_every_ = 5;
  Found();
  ASSERT_TRUE(Until([&] {
    Write();
    return At(1).GetGlance().first > 20 && At(2).GetGlance().first > 20 &&
           At(3).GetGlance().first > 20;
  }));
  Change(ConfChangeType::kAddLearnerNode, 4);
  ASSERT_EQ(Start(4, Joins), "");
  ASSERT_TRUE(Knows(4, 4));
  const IdentityStatus before = At(4).GetIdentity();
  members_.clear();
  ASSERT_EQ(Start(4, Joins), "");
  EXPECT_EQ(At(4).GetIdentity().registry, before.registry);
  EXPECT_EQ(At(4).GetIdentity().directory, before.directory);
}

TEST_F(ClusterIdentity, ARemovedIdMayComeBackOnANewDirectory) {
  Found();
  Wipe(3);
  Change(ConfChangeType::kRemoveNode, 3);
  for (NodeId id = 1; id <= 2; ++id) ASSERT_TRUE(Knows(id, 2));
  Change(ConfChangeType::kAddNode, 3);
  ASSERT_EQ(Start(3, Joins), "");
  Write("back");
  EXPECT_TRUE(Applies(3, "back"));
  EXPECT_TRUE(Knows(1, 3));
}

TEST_F(ClusterIdentity, AMemberInMemoryTakesPartUntilItRestarts) {
  Found();
  in_memory_ = 4;
  Change(ConfChangeType::kAddLearnerNode, 4);
  ASSERT_EQ(Start(4, Joins), "");
  Write("in memory");
  EXPECT_TRUE(Applies(4, "in memory"));
  ASSERT_TRUE(Knows(Write(), 4));
  Stop(4);
  ASSERT_EQ(Start(4, Joins), "");
  ASSERT_TRUE(Stops(4));
  EXPECT_TRUE(Complaint(4).contains("knows it by another data directory"));
}

}  // namespace
}  // namespace raft

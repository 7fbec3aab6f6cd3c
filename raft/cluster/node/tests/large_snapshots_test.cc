// Snapshots that stay in their files: restarts, transfers and backups.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/recovery.h"
#include "raft/cluster/node/snapshot_chunk.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/transport/exchange.h"
#include "raft/types.h"

// clang-tidy 19 overlooks assignments to several variables of these tests.
// NOLINTBEGIN(misc-const-correctness)
namespace raft {
namespace {

constexpr uint64_t kChunkBytes = 100;
constexpr uint64_t kPatience = 20'000;

class PieceMachine : public ListMachine {
 public:
  bool streams = true;
  std::atomic<int> restored_from_file = 0;

  bool RestoresInPieces() const override { return streams; }
  Result<void> RestoreFrom(const Snapshot& head,
                           SnapshotSource& data) override {
    ++restored_from_file;
    return ListMachine::RestoreFrom(head, data);
  }
};

// `filter` sees each message that is sent, and returns false to lose it.
class FilteredLine : public Exchange::Line {
 public:
  FilteredLine(Exchange& exchange, NodeId id) : Line(exchange, id) {}

  std::function<bool(Message&)> filter = [](Message&) { return true; };
  bool carries_ids = true;

  Result<void> Start(Receiver& receiver) override {
    node_ = &receiver;
    return Line::Start(receiver);
  }
  void Send(Message&& message) override {
    if (filter(message)) return Line::Send(std::move(message));
    if (message.type == MessageType::kSnap) {
      node_->SnapshotEnded(message.to, false);
    }
  }

 private:
  Receiver* node_ = nullptr;
};

class LargeSnapshots : public testing::Test {
 protected:
  struct Member {
    Member(Exchange& exchange, NodeId id) : line(exchange, id) {}
    FilteredLine line;
    PieceMachine machine;
    std::unique_ptr<Node> node;
  };

  void SetUp() override {
    std::filesystem::remove_all(root_);
    std::filesystem::create_directories(root_);
  }
  void TearDown() override { members_.clear(); }

  durable::DiskOptions DiskOf(NodeId id) const {
    const std::string name = root_ + "/" + std::to_string(id);
    return {.log_directory = name + "-log",
            .snapshot_directory = name + "-snap",
            .log = {.segment_bytes = 1 << 16},
            .reserve_bytes = 0,
            .snapshot_chunk_bytes = kChunkBytes};
  }
  std::unique_ptr<LogStore> OpenLog(NodeId id) const {
    const auto files = [] {
      return std::make_unique<durable::PosixFileSystem>(/*syncs=*/false);
    };
    return DiskLog::Open(DiskOf(id), files).value();
  }

  // Member 1 founds the cluster. `adapt` runs before the node starts.
  Member& Start(
      NodeId id, const std::function<void(Member&)>& adapt = [](Member&) {},
      std::unique_ptr<LogStore> log = nullptr) {
    members_.erase(id);
    Member& member = members_.try_emplace(id, exchange_, id).first->second;
    adapt(member);
    NodeOptions options = TestOptions(id, id == 1 ? 1 : 0);
    options.tick = std::chrono::milliseconds(2);
    if (!member.line.carries_ids) options.identity = IdentityMode::kOff;
    options.snapshot_every = 1;
    options.log_kept = options.log_kept_max = 0;
    options.snapshot_bytes_max = whole_bytes_max_;
    member.node = Node::Start(options, log ? std::move(log) : OpenLog(id),
                              member.line, member.machine)
                      .value();
    return member;
  }

  static bool Eventually(const std::function<bool()>& holds) {
    for (int i = 0; i < 30'000 && !holds(); ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    return holds();
  }
  Node& node(NodeId id) { return *members_.at(id).node; }
  std::string Text(NodeId id) {
    return node(id).ReadLocally("", kPatience).value;
  }
  // Gives member 1 a state of 3,000 bytes.
  void Fill() {
    for (char c = 'a'; c < 'k'; ++c) {
      const Payload command(std::string(299, c));
      while (node(1).Propose(command, kPatience).outcome == Outcome::kRefused) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
      }
    }
  }
  bool Compacted() {
    return Eventually([&] {
      const Glance glance = node(1).GetGlance();
      return glance.snapshot == glance.last && glance.snapshot_bytes == 3000;
    });
  }
  void AddLearner() {
    const ConfChangeV2 change = ChangeOf(ConfChangeType::kAddLearnerNode, 2);
    ASSERT_EQ(node(1).Change(change, kPatience).outcome, Outcome::kApplied);
    ASSERT_TRUE(Compacted());
  }
  bool CatchesUp() {
    return Eventually([&] { return Text(2).size() == 3000; }) &&
           Text(2) == Text(1);
  }
  bool Complains(NodeId id, const char* text) {
    return Eventually(
        [&] { return node(id).GetGlance().complaint.contains(text); });
  }
  // Starts member 1 with `filter`, and adds member 2, which is not started.
  void StartLeader(const std::function<bool(Message&)>& filter) {
    Start(1, [&](Member& member) { member.line.filter = filter; });
    Fill();
    AddLearner();
  }

  const std::string root_ = testing::TempDir() + "/large_snapshots";
  uint64_t whole_bytes_max_ = 1000;
  std::atomic<int> chunks_ = 0;
  Exchange exchange_;
  std::map<NodeId, Member> members_;
};

TEST_F(LargeSnapshots, AreSentInChunksAndRestoredFromTheFile) {
  StartLeader([&](Message& message) {
    EXPECT_TRUE(message.snapshot == nullptr);
    if (const auto chunk = ChunkIn(message)) {
      EXPECT_LE(chunk->bytes.size(), kChunkBytes);
      EXPECT_FALSE(message.context.empty()) << "it lacks the members' ids";
      ++chunks_;
    }
    return true;
  });
  const Member& joined = Start(2);
  ASSERT_TRUE(CatchesUp());
  EXPECT_GT(chunks_, 30);
  EXPECT_EQ(joined.machine.restored_from_file, 1);
  EXPECT_EQ(joined.node->GetGlance().snapshot_counts.received, 1U);

  const std::string text = Text(1);
  members_.clear();
  const Member& restarted = Start(2);
  EXPECT_EQ(Text(2), text);
  EXPECT_EQ(restarted.machine.restored_from_file, 1);
}

// A transfer that started over after each loss would never end.
TEST_F(LargeSnapshots, ATransferResumesAfterLostChunksAndReplies) {
  StartLeader([&](Message& message) {
    return !ChunkIn(message) || ++chunks_ % 7 != 0;
  });
  Start(2, [](Member& member) {
    member.line.filter = [replies = 0](Message& message) mutable {
      return !ChunkReplyIn(message) || ++replies % 11 != 0;
    };
  });
  EXPECT_TRUE(CatchesUp());
}

TEST_F(LargeSnapshots, AChunkThatIsDamagedOnTheWayIsNotInstalled) {
  StartLeader([&](Message& message) {
    if (ChunkIn(message) && message.index == 5 * kChunkBytes &&
        ++chunks_ == 1) {
      message.entries[0].data = Payload(std::string(kChunkBytes, '!'));
    }
    return true;
  });
  Start(2);
  EXPECT_TRUE(CatchesUp());
  EXPECT_GE(chunks_, 2);
}

TEST_F(LargeSnapshots, AFollowerThatRestartsMidwayRemovesThePartialFile) {
  std::atomic<bool> stalled = true;
  StartLeader([&](Message& message) {
    if (!stalled || !ChunkIn(message) || message.index < 1000) return true;
    ++chunks_;
    return false;
  });
  Start(2);
  ASSERT_TRUE(Eventually([&] { return chunks_ > 0; }));
  Start(2);
  stalled = false;
  EXPECT_TRUE(CatchesUp());
  members_.clear();
  for (const auto& file :
       std::filesystem::directory_iterator(DiskOf(2).snapshot_directory)) {
    EXPECT_FALSE(file.path().string().contains("received")) << file.path();
  }
}

TEST_F(LargeSnapshots, AnIdleLeaderReplacesADamagedFile) {
  StartLeader([](Message&) { return true; });
  for (const auto& file :
       std::filesystem::directory_iterator(DiskOf(1).snapshot_directory)) {
    if (file.path().extension() != ".snap") continue;
    std::fstream(file.path(), std::ios::in | std::ios::out).seekp(500) << '!';
  }
  const uint64_t saved = node(1).GetGlance().snapshot_counts.saved;
  Start(2);
  EXPECT_TRUE(CatchesUp());
  EXPECT_GT(node(1).GetGlance().snapshot_counts.saved, saved);
}

TEST_F(LargeSnapshots, AFollowerWithoutFilesGetsOneMessageIfThatFits) {
  const auto unchanged = [](Member&) {};
  StartLeader([](Message&) { return true; });
  Start(2, unchanged, std::make_unique<MemoryLog>());
  EXPECT_TRUE(Complains(1, "member 2 needs a snapshot of 3000 bytes"));
  whole_bytes_max_ = 3000;
  Start(1);
  EXPECT_TRUE(CatchesUp());
}

TEST_F(LargeSnapshots, APeerOfAnUnknownVersionGetsNoChunks) {
  whole_bytes_max_ = 3000;
  Start(1, [](Member& member) {
    member.line.carries_ids = false;
    member.line.filter = [](Message& message) {
      EXPECT_FALSE(ChunkIn(message));
      return true;
    };
  });
  Fill();
  AddLearner();
  Start(2, [](Member& member) { member.line.carries_ids = false; });
  EXPECT_TRUE(CatchesUp());
}

TEST_F(LargeSnapshots, TheLimitStaysForAMachineWithOnlyRestore) {
  Start(1, [](Member& member) { member.machine.streams = false; });
  Fill();
  EXPECT_TRUE(Complains(1, "at most 1000"));
  EXPECT_FALSE(node(1).GetGlance().load.large_snapshots);
}

TEST_F(LargeSnapshots, TheLimitStaysWhileVersionsAreUnknown) {
  Start(1, [](Member& member) { member.line.carries_ids = false; });
  Fill();
  EXPECT_TRUE(Complains(1, "at most 1000"));
}

TEST_F(LargeSnapshots, ALogThatIsNotAskedToStreamShowsTheData) {
  Start(1);
  Fill();
  ASSERT_TRUE(Compacted());
  const std::string text = Text(1);
  members_.clear();
  EXPECT_EQ(OpenLog(1)->view().Snapshot().value()->data.view(), text);
}

TEST_F(LargeSnapshots, ABackupHoldsTheCapturedStateAndStartsACluster) {
  Start(1);
  Fill();
  const std::string text = Text(1);
  std::promise<Result<PictureAt>> captured;
  node(1).Capture(kPatience, [&](Result<PictureAt> state) {
    captured.set_value(std::move(state));
  });
  const PictureAt state = captured.get_future().get().value();
  Fill();
  {
    std::ofstream file(root_ + "/backup");
    ASSERT_TRUE(WriteBackup(state, [&](auto piece) { file << piece; }));
  }
  durable::PosixFileSystem files(/*syncs=*/false);
  ListMachine machine;
  const auto restored = RestoreBackup(
      files, root_ + "/backup",
      {.disk = DiskOf(2), .members = {{2, {}}}, .random = 1}, machine);
  ASSERT_TRUE(restored) << restored.error().detail;
  EXPECT_EQ(restored->last, state.place);
  EXPECT_EQ(Start(2).node->Read("", kPatience).value, text);
}

}  // namespace
}  // namespace raft
// NOLINTEND(misc-const-correctness)

// State machines on disk, with real files. RAFTPROOF_STATE_MB sets the size of
// the state in the test that counts bytes.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <thread>
#include <utility>

#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/durable_state.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/identity_keeper.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/recovery.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/transport/exchange.h"

namespace raft {
namespace {

constexpr uint64_t kDeadline = 100'000;
constexpr uint64_t kBlockBytes = 16'384;

struct Traffic {
  std::atomic<uint64_t> read = 0;
  std::atomic<uint64_t> written = 0;
};

class CountingFiles : public durable::PosixFileSystem {
 public:
  explicit CountingFiles(Traffic& traffic)
      : PosixFileSystem(/*syncs=*/false), traffic_(traffic) {}
  Result<size_t> Read(durable::FileHandle file, uint64_t offset,
                      std::span<char> room) override {
    Result<size_t> bytes = PosixFileSystem::Read(file, offset, room);
    traffic_.read += bytes.value_or(0);
    return bytes;
  }
  Result<void> Write(durable::FileHandle file, uint64_t offset,
                     std::string_view bytes) override {
    traffic_.written += bytes.size();
    return PosixFileSystem::Write(file, offset, bytes);
  }

 private:
  Traffic& traffic_;
};

// A file with the index, followed by all commands. No crash interrupts it.
class Journal : public StateMachine {
 public:
  Journal(std::string path, Traffic& traffic)
      : path_(std::move(path)), traffic_(traffic), files_(traffic) {
    using enum durable::OpenMode;
    const bool exists = std::filesystem::exists(path_);
    file_ = files_.Open(path_, exists ? kWrite : kCreate).value();
    std::string head(kHeadBytes, '0');
    files_.Read(file_, 0, head).value();
    index_ = std::stoull(head);
    end_ = std::max(kHeadBytes, files_.Size(file_).value());
  }

  bool reports_index = true;
  std::atomic<bool> stores_index = true;

  Result<std::string> Apply(const Entry& entry) override {
    return Append(entry.index, entry.data.view());
  }
  // Refuses learners while the state is empty.
  bool Accepts(const Entry& /*entry*/, const ConfChangeV2& change) override {
    return end_ > kHeadBytes ||
           change.changes[0].type != ConfChangeType::kAddLearnerNode;
  }
  Result<std::string> Changed(const Entry& entry,
                              const MembershipChange& /*change*/) override {
    return Append(entry.index, "");
  }
  std::string Query(std::string_view query) override {
    if (query == "size") return std::to_string(end_ - kHeadBytes);
    uint64_t hash = 0;
    std::get<Pieces>(TakePicture())([&](std::string_view piece) {
      hash = (hash * 31) + Payload(piece).Hash();
    }).value();
    return std::to_string(hash);
  }
  Picture TakePicture() override {
    return [this, end = end_](const Put& put) -> Result<void> {
      CountingFiles files(traffic_);
      const auto file = files.Open(path_, durable::OpenMode::kRead).value();
      for (uint64_t at = kHeadBytes; at < end; at += kBlockBytes) {
        std::string piece(std::min(kBlockBytes, end - at), '\0');
        files.Read(file, at, piece).value();
        put(piece);
      }
      return {};
    };
  }
  Result<void> Restore(const Snapshot& snapshot) override {
    end_ = kHeadBytes;
    Append(snapshot.index, snapshot.data.view());
    return {};
  }
  std::optional<Index> DurableIndex() override {
    return reports_index ? std::optional(index_) : std::nullopt;
  }
  Result<void> FlushState() override { return files_.SyncData(file_); }

 private:
  static constexpr uint64_t kHeadBytes = 20;

  std::string Append(Index index, std::string_view bytes) {
    if (stores_index) index_ = index;
    files_.Write(file_, end_, bytes).value();
    files_.Write(file_, 0, fmt::format("{:020}", index_)).value();
    end_ += bytes.size();
    return {};
  }

  const std::string path_;
  Traffic& traffic_;
  CountingFiles files_;
  durable::FileHandle file_ = -1;
  Index index_ = 0;
  uint64_t end_ = 0;
};

class StateOnDisk : public testing::Test {
 public:
  struct Member {
    std::unique_ptr<Exchange::Line> line;
    std::unique_ptr<Journal> machine;
    std::unique_ptr<Node> node;
  };

  void SetUp() override { std::filesystem::create_directories(root); }
  void TearDown() override {
    members.clear();
    std::filesystem::remove_all(root);
  }

  std::string PathOf(std::string_view name, NodeId id = 1) const {
    return fmt::format("{}/{}{}", root, name, id);
  }
  durable::DiskOptions DiskOf(NodeId id) const {
    return {.log_directory = PathOf("log", id),
            .snapshot_directory = PathOf("snapshots", id),
            .log = {.segment_bytes = 2 * log_bytes},
            .reserve_bytes = 0,
            .snapshot_chunk_bytes = chunk_bytes};
  }
  // Starts or restarts a member. Returns the error, if there is one.
  std::string Start(NodeId id, bool reports_index = true) {
    members.erase(id);
    Member& member = members[id];
    NodeOptions options = TestOptions(id, id == 1 ? 1 : 0);
    options.tick = std::chrono::milliseconds(5);
    options.snapshot_log_bytes_min = log_bytes;
    options.log_kept = 0;
    member.line = std::make_unique<Exchange::Line>(exchange, id);
    member.machine = std::make_unique<Journal>(PathOf("state", id), traffic);
    member.machine->reports_index = reports_index;
    const Index durable = member.machine->DurableIndex().value_or(0);
    auto log = DiskLog::Open(
        DiskOf(id), [this] { return std::make_unique<CountingFiles>(traffic); },
        options.founders);
    auto started = Node::Start(options, std::move(log).value(), *member.line,
                               *member.machine);
    if (!started) return std::string(started.error().Text());
    member.node = *std::move(started);
    EXPECT_GE(node(id).ReadLocally("size", kDeadline).place.index, durable);
    if (id == 1) Query(1, "size");
    return "";
  }
  Node& node(NodeId id = 1) { return *members.at(id).node; }
  std::string Query(NodeId id, const std::string& query) {
    const Answer answer = node(id).Read(query, kDeadline);
    EXPECT_EQ(answer.outcome, Outcome::kApplied) << answer.detail;
    return answer.value;
  }
  void Write(uint64_t blocks) {
    for (uint64_t i = 0; i < blocks; ++i) {
      const Payload block(fmt::format("{:{}}", i, kBlockBytes));
      ASSERT_EQ(node().Propose(block, kDeadline).outcome, Outcome::kApplied);
    }
  }
  // Waits until the log after the checkpoint is short.
  void AwaitCheckpoint() {
    while (node().GetGlance().snapshot + (log_bytes / kBlockBytes) + 2 <
           node().GetGlance().last) {
      std::this_thread::yield();
    }
  }
  void StartCompacted() {
    ASSERT_EQ(Start(1), "");
    Write(20);
    AwaitCheckpoint();
  }
  Outcome AddLearner(NodeId id) {
    const auto change = ChangeOf(ConfChangeType::kAddLearnerNode, id);
    return node().Change(change, kDeadline).outcome;
  }

  const std::string root = testing::TempDir() + "/state_on_disk";
  uint64_t log_bytes = 4 * kBlockBytes;
  std::optional<uint64_t> chunk_bytes;
  Traffic traffic;
  Exchange exchange;
  std::map<NodeId, Member> members;
};

TEST_F(StateOnDisk, IsCopiedOnlyForANewMember) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread runs yet.
  const char* const size = std::getenv("RAFTPROOF_STATE_MB");
  const uint64_t state = std::stoull(size != nullptr ? size : "16") << 20U;
  log_bytes = state / 256;
  ASSERT_EQ(Start(1), "");
  for (uint64_t bytes = 0; bytes < state; bytes += log_bytes) {
    Write(log_bytes / kBlockBytes);
    AwaitCheckpoint();
  }
  EXPECT_EQ(node().GetGlance().snapshot_counts.saved, 0U);
  members.clear();
  uint64_t stored = 0;
  for (const auto& file : std::filesystem::recursive_directory_iterator(root)) {
    if (file.is_regular_file()) stored += file.file_size();
  }
  EXPECT_LT(stored, state + (state / 20));
  // Each command goes to the log and to the state.
  EXPECT_LT(traffic.written, (2 * state) + (state / 20));
  traffic.read = 0;
  ASSERT_EQ(Start(1), "");
  EXPECT_EQ(Query(1, "size"), std::to_string(state));
  EXPECT_LT(traffic.read, state / 20);
  fmt::print("state {}, written {}, stored {}, read at restart {}\n", state,
             traffic.written.load(), stored, traffic.read.load());

  ASSERT_EQ(Start(2), "");
  ASSERT_EQ(AddLearner(2), Outcome::kApplied);
  EXPECT_EQ(Query(2, "hash"), Query(1, "hash"));
  EXPECT_EQ(node().GetGlance().snapshot_counts.saved, 1U);
  Write(2);
  while (node(2).GetGlance().snapshot_counts.checkpoints == 0) Query(2, "size");
  members.erase(2);
  traffic.read = 0;
  ASSERT_EQ(Start(2), "");
  EXPECT_EQ(Query(2, "size"), Query(1, "size"));
  EXPECT_LT(traffic.read, state / 20);
}

TEST_F(StateOnDisk, ARefusedChangeStaysRefusedAfterARestart) {
  ASSERT_EQ(Start(1), "");
  ASSERT_EQ(AddLearner(2), Outcome::kRefused);
  Write(1);
  ASSERT_EQ(AddLearner(3), Outcome::kApplied);
  ASSERT_EQ(Start(1), "");
  ASSERT_EQ(node().TakeSnapshot(kDeadline).outcome, Outcome::kApplied);
  members.clear();
  CountingFiles files(traffic);
  const auto disk = durable::DiskStorage::Open(files, DiskOf(1));
  EXPECT_EQ(disk.value().storage.Load()->conf_state.learners, IdList{3});
}

TEST_F(StateOnDisk, AStateThatDoesNotFitTheLogRefusesTheStart) {
  chunk_bytes = 8;  // The log shows the checkpoint without its data.
  StartCompacted();
  EXPECT_TRUE(Start(1, false).contains("reports no durable index"));
  std::filesystem::rename(PathOf("state", 1), PathOf("state", 2));
  EXPECT_TRUE(Start(1).contains("the state was lost"));
  EXPECT_TRUE(Start(2).contains("the log was lost"));
  std::filesystem::rename(PathOf("state", 2), PathOf("state", 1));
  ASSERT_EQ(Start(1), "");
  EXPECT_EQ(Query(1, "size"), std::to_string(20 * kBlockBytes));
}

TEST_F(StateOnDisk, AMemberMovesItsStateFromMemoryToDisk) {
  ASSERT_EQ(Start(1, false), "");
  Write(1);
  ASSERT_EQ(node().TakeSnapshot(kDeadline).outcome, Outcome::kApplied);
  Write(1);
  const std::string hash = Query(1, "hash");
  EXPECT_TRUE(Start(1).contains("no record of a state on disk"));
  std::filesystem::remove(PathOf("state"));
  ASSERT_EQ(Start(1), "");
  EXPECT_EQ(Query(1, "hash"), hash);
}

TEST_F(StateOnDisk, AnIndexThatLagsAfterAFlushStopsTheNode) {
  ASSERT_EQ(Start(1), "");
  members[1].machine->stores_index = false;
  Write(1);
  const Answer answer = node().TakeSnapshot(kDeadline);
  EXPECT_EQ(answer.reason, Reason::kStopped);
  EXPECT_TRUE(answer.detail.contains("DurableIndex returns 1 after"));
  EXPECT_EQ(node().GetGlance().first, 1U);
}

TEST_F(StateOnDisk, NeedsALogThatKeepsItsIdentity) {
  struct AnonymousLog : MemoryLog {
    bool is_volatile() const override { return false; }
  };
  Journal machine(PathOf("state"), traffic);
  Exchange::Line line(exchange, 1);
  const auto started = Node::Start(
      TestOptions(1, 1), std::make_unique<AnonymousLog>(), line, machine);
  ASSERT_FALSE(started);
  EXPECT_TRUE(started.error().Text().contains("keeps_identity"));
}

TEST_F(StateOnDisk, ARecoveryTakesTheStateAndNotTheCheckpoint) {
  StartCompacted();
  const std::string hash = Query(1, "hash");
  members.clear();
  CountingFiles files(traffic);
  const NewCluster cluster = {
      .disk = DiskOf(1), .members = TestOptions(1, 1).founders, .random = 7};
  Journal empty(PathOf("empty"), traffic);
  const std::string checkpoint =
      PathOf("snapshots") + "/" + files.List(PathOf("snapshots"))->front();
  const auto loaded = LoadSnapshotFile(files, checkpoint, empty);
  ASSERT_FALSE(loaded);
  EXPECT_TRUE(loaded.error().Text().contains("is a checkpoint"));
  EXPECT_FALSE(ForceNewCluster(files, cluster, empty));
  Journal kept(PathOf("state"), traffic);
  ASSERT_TRUE(ForceNewCluster(files, cluster, kept));
  ASSERT_EQ(Start(1), "");
  EXPECT_EQ(Query(1, "hash"), hash);
}

TEST_F(StateOnDisk, ARecoveryNeedsNoIdentityFile) {
  StartCompacted();
  const std::string hash = Query(1, "hash");
  members.clear();
  ASSERT_TRUE(std::filesystem::remove(PathOf("snapshots") + "/identity"));
  CountingFiles files(traffic);
  Journal kept(PathOf("state"), traffic);
  const auto forced = ForceNewCluster(
      files,
      {.disk = DiskOf(1), .members = TestOptions(1, 1).founders, .random = 7},
      kept);
  ASSERT_TRUE(forced) << forced.error().Text();
  ASSERT_EQ(Start(1), "");
  EXPECT_EQ(Query(1, "hash"), hash);
}

TEST_F(StateOnDisk, ARepairedMemberIsRefilledOnceItsStateIsSetAside) {
  StartCompacted();
  for (const NodeId id : {2U, 3U}) {
    ASSERT_EQ(Start(id), "");
    ASSERT_EQ(AddLearner(id), Outcome::kApplied);
    Query(id, "size");
  }
  CountingFiles files(traffic);
  const durable::DiskOptions disk = DiskOf(2);
  while (ReadIdentityRecord(files, disk.snapshot_directory)
             .value()
             .registry.directories.size() < 3)
    Query(2, "size");
  Write(1);
  const std::string hash = Query(2, "hash");
  members.erase(2);
  std::filesystem::path last;
  for (const auto& file :
       std::filesystem::directory_iterator(disk.log_directory)) {
    if (file.path().extension() == ".wal") last = std::max(last, file.path());
  }
  std::filesystem::remove(last);
  const auto repair = RepairMember(files, disk, 2, 7);
  ASSERT_TRUE(repair) << repair.error().Text();
  EXPECT_NE(Start(2), "");
  std::filesystem::rename(PathOf("state", 2), PathOf("aside", 2));
  ASSERT_EQ(Start(2), "");
  while (node(2).GetGlance().problems.refilling) std::this_thread::yield();
  EXPECT_EQ(Query(2, "hash"), hash);
  // Until the end of the repair is stored, a restart refuses local reads again.
  while (ReadIdentityRecord(files, disk.snapshot_directory).value().refilled ==
         0)
    Query(2, "size");
  ASSERT_EQ(Start(2), "");
  EXPECT_EQ(Query(2, "hash"), hash);
  const auto record =
      ReadIdentityRecord(files, disk.snapshot_directory).value();
  EXPECT_GT(record.term_floor, 0U);
  EXPECT_EQ(record.refilled, record.term_floor);
}

TEST_F(StateOnDisk, AForceKeepsAStateThatIsAheadOfItsDamagedLog) {
  StartCompacted();
  const std::string hash = Query(1, "hash");
  members.clear();
  for (const auto& file :
       std::filesystem::directory_iterator(DiskOf(1).log_directory)) {
    if (file.path().extension() == ".wal") std::filesystem::remove(file.path());
  }
  CountingFiles files(traffic);
  Journal kept(PathOf("state"), traffic);
  const auto forced = ForceNewCluster(
      files,
      {.disk = DiskOf(1), .members = TestOptions(1, 1).founders, .random = 7},
      kept);
  ASSERT_TRUE(forced) << forced.error().Text();
  ASSERT_EQ(Start(1), "");
  EXPECT_EQ(Query(1, "hash"), hash);
}

TEST(RefusedChanges, AStartBeforeADroppedRefusalIsRefused) {
  IdentityKeeper keeper(1, {.state_on_disk = RefusedChanges()}, 1);
  for (Index index = 1; index <= 300; ++index) {
    keeper.AddRefusedChange(index, /*first=*/11);
  }
  EXPECT_TRUE(keeper.IsRefusedChange(11));
  const auto record = DecodeIdentityRecord(keeper.TakeUnsaved().value_or(""));
  EXPECT_TRUE(CheckDurableStart({.index = 300}, record.value(), 10, 300));
  EXPECT_FALSE(CheckDurableStart({.index = 300}, record.value(), 9, 300));
}

}  // namespace
}  // namespace raft

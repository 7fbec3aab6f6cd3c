// Nodes on real files.
#include "raft/cluster/node/disk_log.h"

#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <iterator>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/gate.h"
#include "raft/cluster/node/testing/writes.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/types.h"

namespace raft {
namespace {

std::unique_ptr<durable::FileSystem> MakeFiles() {
  return std::make_unique<durable::PosixFileSystem>(/*syncs=*/false);
}

// A log below the test's own directory, of many short segments, of which little
// stays in memory.
durable::DiskOptions OptionsFor(const std::string& name) {
  const std::string directory = testing::TempDir() + "/" + name;
  durable::DiskOptions options;
  options.log_directory = directory + "-log";
  options.snapshot_directory = directory + "-snapshots";
  options.cache_bytes = 64;
  options.log.segment_bytes = 4096;
  return options;
}

std::unique_ptr<LogStore> Open(const std::string& name) {
  auto log = DiskLog::Open(OptionsFor(name), MakeFiles);
  EXPECT_TRUE(log.has_value()) << log.error().Text();
  return std::move(*log);
}

TEST(DiskLog, AClusterGoesOnAfterAllItsNodesHaveStopped) {
  TestCluster cluster(
      3,
      [](NodeOptions& options) {
        options.snapshot_every = 10;
        options.log_kept = 3;
      },
      [](NodeId id) { return Open("restart-" + std::to_string(id)); });
  TestWrites writes(cluster);
  for (int life = 0; life < 3; ++life) {
    for (int i = 0; i < 15; ++i) writes.Complete();
    EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
    for (NodeId id = 1; id <= 3; ++id) cluster.Stop(id);
    for (NodeId id = 1; id <= 3; ++id) cluster.Start(id);
  }
  writes.Complete();
  EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
  EXPECT_GT(cluster.node(1).GetGlance().snapshot, 0u);
}

// Or a crash could leave a part of what a first boot writes: members without a
// commit index, and a node that never campaigns.
TEST(DiskLog, ANewOneIsBornWithItsFounders) {
  const durable::DiskOptions options = OptionsFor("born");
  const std::vector<Peer> founders = {{1, Payload("a")}, {2, Payload("b")}};
  ASSERT_TRUE(DiskLog::Open(options, MakeFiles, founders).has_value());
  durable::PosixFileSystem files;
  auto disk = durable::DiskStorage::Open(files, options);
  ASSERT_TRUE(disk.has_value()) << disk.error().Text();
  EXPECT_EQ(disk->storage.LastIndex(), 2u);
  EXPECT_EQ(disk->storage.hard_state(), (HardState{1, kNone, 2}));
  // A start with others does not found it anew.
  disk->storage.Abandon();
  const auto log = DiskLog::Open(options, MakeFiles, {{{3, {}}}});
  ASSERT_TRUE(log.has_value()) << log.error().Text();
  EXPECT_EQ((*log)->view().LastIndex(), 2u);
}

// Its last record says that all before it was synced: a hole there is damage,
// and no crash's.
TEST(DiskLog, AnOrderlyStopShowsThatAllWasSynced) {
  const durable::DiskOptions options = OptionsFor("orderly");
  TestCluster cluster(1, [](NodeOptions&) {}, [&](NodeId) {
    return std::move(*DiskLog::Open(options, MakeFiles));
  });
  (void)cluster.Leader();
  const std::string value(2000, 'v');
  Ticket put;
  cluster.node(1).Propose(Payload(value), kUnlimited / 2, put.TakeDone());
  ASSERT_EQ(cluster.Wait(put).outcome, Outcome::kApplied);
  cluster.Stop(1);
  durable::PosixFileSystem files;
  const auto names = files.List(options.log_directory);
  ASSERT_TRUE(names.has_value());
  int holes = 0;
  for (const std::string& name : *names) {
    const std::string path = options.log_directory + "/" + name;
    std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
    const std::string bytes{std::istreambuf_iterator<char>(file), {}};
    const size_t begin = bytes.find(value);
    if (begin == std::string::npos) continue;
    ++holes;
    file.clear();
    file.seekp(static_cast<std::streamoff>((begin / 512 + 1) * 512));
    file << std::string(512, '\0');
  }
  ASSERT_EQ(holes, 1);
  EXPECT_FALSE(DiskLog::Open(options, MakeFiles).has_value());
}

// Lets the leader send one heartbeat, and then waits without ticks.
bool HoldsAfterOneHeartbeat(TestCluster& cluster, NodeId leader,
                            const std::function<bool()>& holds) {
  cluster.node(leader).Tick();
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (!holds() && std::chrono::steady_clock::now() < deadline) {
    cluster.Until([] { return true; });
  }
  return holds();
}

TEST(DiskLog, AFollowerGetsManyPagesOfEntriesAfterOneHeartbeat) {
  TestCluster cluster(
      3, [](NodeOptions& options) { options.snapshot_every = 0; },
      [](NodeId id) {
        durable::DiskOptions options = OptionsFor("page-" + std::to_string(id));
        options.page_bytes = 1;
        return std::move(*DiskLog::Open(options, MakeFiles));
      });
  TestWrites writes(cluster);
  writes.Complete();
  const NodeId leader = cluster.Leader();
  const NodeId slow = leader % 3 + 1;
  cluster.network().Cut(slow);
  for (int i = 0; i < 100; ++i) writes.Complete();
  cluster.network().Cut(slow, false);
  const Index last = cluster.node(leader).GetGlance().last;
  EXPECT_TRUE(HoldsAfterOneHeartbeat(cluster, leader, [&] {
    return cluster.node(slow).GetGlance().last >= last;
  }));
}

TEST(DiskLog, WhoLagsGetsEntriesThatAreNoLongerInMemory) {
  TestCluster cluster(
      3, [](NodeOptions& options) { options.snapshot_every = 0; },
      [](NodeId id) { return Open("lag-" + std::to_string(id)); });
  TestWrites writes(cluster);
  writes.Complete();
  const NodeId slow = cluster.Leader() % 3 + 1;
  cluster.network().Cut(slow);
  for (int i = 0; i < 100; ++i) writes.Complete();
  cluster.network().Cut(slow, false);
  EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
  EXPECT_EQ(cluster.node(slow).GetGlance().snapshot, 0u);
}

// The leader has its data in a file only.
TEST(DiskLog, WhoLagsFurtherGetsASnapshotFromItsFile) {
  TestCluster cluster(
      3,
      [](NodeOptions& options) {
        options.snapshot_every = 5;
        options.log_kept = 0;
        options.log_kept_max = 0;
      },
      [](NodeId id) { return Open("far-" + std::to_string(id)); });
  TestWrites writes(cluster);
  writes.Complete();
  const NodeId leader = cluster.Leader();
  const NodeId slow = leader % 3 + 1;
  cluster.network().Cut(slow);
  for (int i = 0; i < 20; ++i) writes.Complete();
  const Index missed = cluster.node(slow).GetGlance().commit + 1;
  ASSERT_TRUE(cluster.Until(
      [&] { return cluster.node(leader).GetGlance().first > missed; }));
  cluster.network().Cut(slow, false);
  EXPECT_TRUE(HoldsAfterOneHeartbeat(cluster, leader, [&] {
    return cluster.node(slow).GetGlance().snapshot_counts.received > 0;
  }));
  EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
  EXPECT_GT(cluster.node(slow).GetGlance().snapshot, missed);
}

// Which counts how often a snapshot is read.
class CountingFiles : public durable::PosixFileSystem {
 public:
  explicit CountingFiles(std::atomic<int>& reads)
      : PosixFileSystem(/*syncs=*/false), reads_(reads) {}
  Result<durable::FileHandle> Open(std::string_view path,
                                   durable::OpenMode mode) override {
    if (mode == durable::OpenMode::kRead && path.ends_with(".snap")) ++reads_;
    return PosixFileSystem::Open(path, mode);
  }

 private:
  std::atomic<int>& reads_;
};

// The one that was there when it was added does not name it.
TEST(DiskLog, ForAMemberThatJoinsOneSnapshotIsRead) {
  std::atomic<int> reads = 0;
  TestCluster cluster(
      1,
      [](NodeOptions& options) {
        options.snapshot_every = 10;
        options.log_kept = 0;
      },
      [&](NodeId id) {
        return std::move(*DiskLog::Open(
            OptionsFor("joins-" + std::to_string(id)),
            [&] { return std::make_unique<CountingFiles>(reads); }));
      });
  TestWrites writes(cluster);
  for (int i = 0; i < 15; ++i) writes.Complete();
  ASSERT_TRUE(
      cluster.Until([&] { return cluster.node(1).GetGlance().first > 1; }));
  cluster.Start(2, /*founds=*/false);
  Ticket added;
  cluster.node(1).Change(ChangeOf(ConfChangeType::kAddLearnerNode, 2),
                         kUnlimited / 2, added.TakeDone());
  EXPECT_EQ(cluster.Wait(added).outcome, Outcome::kApplied);
  EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
  EXPECT_EQ(reads, 1);
}

// Whose syncs return when the gate is open.
class StallingFiles : public durable::PosixFileSystem {
 public:
  explicit StallingFiles(Gate& gate) : PosixFileSystem(false), gate_(gate) {}
  Result<void> SyncData(durable::FileHandle file) override {
    gate_.Pass();
    return PosixFileSystem::SyncData(file);
  }

 private:
  Gate& gate_;
};

TEST(DiskLog, StopDoesNotSucceedWhileAnFsyncHangs) {
  Gate gate;
  const auto files = [&] { return std::make_unique<StallingFiles>(gate); };
  TestCluster cluster(
      1,
      [](NodeOptions& options) {
        options.stop_timeout = std::chrono::milliseconds(200);
      },
      [&](NodeId) {
        return DiskLog::Open(OptionsFor("hanging_fsync"), files).value();
      });
  Node& node = cluster.node(cluster.Leader());
  gate.Close();
  node.Propose(Payload("x"), kElection, [](Answer&&) {});
  gate.AwaitSomebody();
  EXPECT_FALSE(node.Stop().has_value());
  gate.Open();
}

TEST(DiskLog, ADiskThatStallsForElectionTimeoutsCausesNoElection) {
  std::array<Gate, 3> gates;
  TestCluster cluster(3, [](NodeOptions&) {}, [&](NodeId id) {
    const auto make = [&gate = gates[id - 1]] {
      return std::make_unique<StallingFiles>(gate);
    };
    return std::move(
        *DiskLog::Open(OptionsFor("stalls-" + std::to_string(id)), make));
  });
  TestWrites writes(cluster);
  writes.Complete();
  const NodeId leader = cluster.Leader();
  const Term term = cluster.node(leader).GetGlance().term;
  for (const NodeId slow : {leader, leader % 3 + 1}) {
    gates[slow - 1].Close();
    writes.Begin(leader);
    gates[slow - 1].AwaitSomebody();
    cluster.Tick(3 * kElection);
    gates[slow - 1].Open();
    writes.Complete();
  }
  EXPECT_EQ(cluster.node(leader).GetGlance().term, term);
  EXPECT_EQ(writes.Complaint(cluster.Converge()), "");
}

// Of which a disk that goes bad can be read no more.
class FadingFiles : public durable::PosixFileSystem {
 public:
  explicit FadingFiles(std::shared_ptr<const std::atomic<bool>> bad)
      : PosixFileSystem(/*syncs=*/false), bad_(std::move(bad)) {}
  Result<size_t> Read(durable::FileHandle file, uint64_t offset,
                      std::span<char> room) override {
    if (*bad_) return Fail(ErrorCode::kIo, "bad sector");
    return PosixFileSystem::Read(file, offset, room);
  }

 private:
  const std::shared_ptr<const std::atomic<bool>> bad_;
};

TEST(DiskLog, ANodeThatCannotReadWhatItIsToApplyStopsAndSaysWhy) {
  const auto bad = std::make_shared<std::atomic<bool>>(false);
  const auto said = std::make_shared<std::promise<Error>>();
  TestCluster cluster(
      1,
      [&](NodeOptions& options) {
        options.on_failure = [said](const Error& why) { said->set_value(why); };
      },
      [&](NodeId) -> std::unique_ptr<LogStore> {
        auto log = DiskLog::Open(OptionsFor("fading"), [bad] {
          return std::make_unique<FadingFiles>(bad);
        });
        return std::move(*log);
      });
  (void)cluster.Leader();
  *bad = true;
  const Answer answer =
      cluster.node(1).Propose(Payload(std::string(500, 'x')), kUnlimited / 2);
  EXPECT_EQ(answer.reason, Reason::kStopped);
  EXPECT_NE(answer.detail.find("bad sector"), std::string::npos);
  EXPECT_NE(said->get_future().get().detail.find("bad sector"),
            std::string::npos);
  EXPECT_TRUE(cluster.node(1).GetGlance().stopped);
}

// Reports a large volume that is either empty or full.
class FillingFiles : public durable::PosixFileSystem {
 public:
  explicit FillingFiles(const std::atomic<bool>& full)
      : PosixFileSystem(/*syncs=*/false), full_(full) {}
  std::optional<durable::DiskSpace> SpaceAt(std::string_view path) override {
    std::optional<durable::DiskSpace> space = PosixFileSystem::SpaceAt(path);
    if (!space) return space;
    space->total = 1 << 30;
    space->free = full_ ? 0 : space->total;
    return space;
  }

 private:
  const std::atomic<bool>& full_;
};

int CountFiles(const std::string& directory, std::string_view extension) {
  int count = 0;
  for (const auto& file : std::filesystem::directory_iterator(directory)) {
    count += file.path().extension() == extension ? 1 : 0;
  }
  return count;
}

TEST(DiskLog, AnIdleLogFreesWhatItCanAndReportsLowSpaceUntilSpaceReturns) {
  std::atomic<bool> full = false;
  const durable::DiskOptions options = OptionsFor("filling");
  const LogStore* log = nullptr;
  TestCluster cluster(
      1, [](NodeOptions& node) { node.snapshot_every = 10; },
      [&](NodeId) {
        auto opened = DiskLog::Open(
            options, [&] { return std::make_unique<FillingFiles>(full); });
        log = opened->get();
        return std::move(*opened);
      });
  const auto glance = [&] { return cluster.node(1).GetGlance(); };
  (void)cluster.Leader();
  // Each entry fills a segment. The last one is the end of a snapshot.
  for (int snapshots = 0; snapshots < 3; ++snapshots) {
    const Index end = glance().snapshot + 10;
    while (glance().commit < end) {
      Ticket ticket;
      cluster.node(1).Propose(Payload(std::string(5000, 'x')), kUnlimited / 2,
                              ticket.TakeDone());
      ASSERT_EQ(cluster.Wait(ticket).outcome, Outcome::kApplied);
      cluster.Tick();
    }
    ASSERT_TRUE(cluster.Until([&] { return glance().snapshot >= end; }));
  }
  EXPECT_FALSE(log->low_on_space());
  EXPECT_GT(CountFiles(options.log_directory, ".wal"), 20);

  full = true;
  ASSERT_TRUE(cluster.Until([&] { return log->low_on_space(); }));
  EXPECT_EQ(CountFiles(options.snapshot_directory, ".snap"), 1);
  EXPECT_LE(CountFiles(options.log_directory, ".wal"), 6);
  full = false;
  EXPECT_TRUE(cluster.Until([&] { return !log->low_on_space(); }));

  const std::string state = cluster.Converge();
  cluster.Stop(1);
  cluster.Start(1);
  (void)cluster.Leader();
  EXPECT_TRUE(cluster.Converge() == state);
}

TEST(DiskLog, ASnapshotThatTheLeadersOvertakesLeavesNoFile) {
  Gate gate;
  TestCluster cluster(
      3,
      [](NodeOptions& options) {
        options.snapshot_every = 10;
        options.log_kept = options.log_kept_max = 0;
      },
      [](NodeId id) { return Open("overtaken-" + std::to_string(id)); });
  const NodeId slow = cluster.Leader() % 3 + 1;
  std::atomic<bool> making = false;
  gate.Close();
  cluster.machine(slow).on_picture = [&] {
    making = true;
    gate.Pass();
    return Result<void>();
  };
  TestWrites writes(cluster);
  while (!making) writes.Complete();
  cluster.network().Cut(slow);
  const Index had = cluster.node(slow).GetGlance().commit;
  while (cluster.node(cluster.Leader()).GetGlance().first < had + 10) {
    writes.Complete();
  }
  cluster.network().Cut(slow, false);
  EXPECT_TRUE(cluster.Until(
      [&] { return cluster.node(slow).GetGlance().snapshot > had; }));
  // The next snapshot begins only after the overtaken one has ended.
  const Index installed = cluster.node(slow).GetGlance().snapshot;
  gate.Open();
  while (cluster.node(slow).GetGlance().snapshot == installed)
    writes.Complete();
  cluster.Stop(slow);
  size_t files = 0;
  for (const auto& file : std::filesystem::directory_iterator(
           OptionsFor("overtaken-" + std::to_string(slow))
               .snapshot_directory)) {
    files += file.path().extension() == ".snap" ? 1 : 0;
  }
  EXPECT_EQ(files, 2u);
}

TEST(DiskLog, ALogThatIsInUseIsRefused) {
  const std::unique_ptr<LogStore> first = Open("used");
  const auto second = DiskLog::Open(OptionsFor("used"), MakeFiles);
  ASSERT_FALSE(second.has_value());
  EXPECT_NE(second.error().Text(), "");
}

TEST(DiskLog, TheReserveCoversTheLastSnapshotAndTheLogSince) {
  constexpr size_t kLogPart = 1 << 20;
  constexpr size_t kCommand = 512 << 10;
  TestCluster cluster(1, [](auto&) {}, [](NodeId) { return Open("covers"); });
  Node& node = cluster.node(cluster.Leader());
  const Payload command(std::string(kCommand, 'x'));
  ASSERT_EQ(node.Propose(command, kUnlimited).outcome, Outcome::kApplied);
  ASSERT_EQ(node.TakeSnapshot(kUnlimited).outcome, Outcome::kApplied);
  ASSERT_EQ(node.Propose(command, kUnlimited).outcome, Outcome::kApplied);
  const std::string path = OptionsFor("covers").snapshot_directory + "/reserve";
  EXPECT_TRUE(cluster.Until([&] {
    return std::filesystem::file_size(path) >= kLogPart + (2 * kCommand);
  }));
}

}  // namespace
}  // namespace raft

// The bytes of results, and of writes that are on their way to the disk.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/types.h"

// clang-tidy 19 overlooks the calls that change these tests' variables.
// NOLINTBEGIN(misc-const-correctness)
namespace raft {
namespace {

constexpr uint64_t kMebibyte = 1 << 20;

// Each result has at least one byte, and all commands are in one batch.
TEST(ResultBytes, TheStateMachineWaitsUntilResultsAreHandedOut) {
  constexpr int kLimit = 4;
  constexpr int kCommands = 300;
  TestCluster cluster(
      1, [](NodeOptions& options) { options.result_bytes_max = kLimit; });
  const NodeId leader = cluster.Leader();
  (void)cluster.TextOf(leader);
  std::atomic<int> answered = 0;
  std::atomic<int> applied = 0;
  std::atomic<int> held_max = 0;
  cluster.machine(leader).on_apply = [&](const Entry&) {
    held_max = std::max<int>(held_max, ++applied - answered);
  };
  cluster.disk(leader).Hold();
  for (int i = 1; i <= kCommands; ++i) {
    cluster.node(leader).Propose(Payload("x"), kUnlimited,
                                 [&, i](Answer&& answer) {
                                   EXPECT_EQ(answer.value, std::to_string(i));
                                   ++answered;
                                 });
  }
  cluster.Tick();
  cluster.disk(leader).Release();
  ASSERT_TRUE(cluster.Until([&] { return answered == kCommands; }));
  EXPECT_LE(held_max, kLimit);
}

// A volume of 64 MiB, whose syncs wait while `held`.
class SmallVolume : public durable::PosixFileSystem {
 public:
  SmallVolume(uint64_t available, const std::atomic<bool>& held)
      : PosixFileSystem(false), available_(available), held_(held) {}

  Result<void> SyncData(durable::FileHandle file) override {
    while (held_) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    return PosixFileSystem::SyncData(file);
  }
  std::optional<durable::DiskSpace> SpaceAt(std::string_view path) override {
    auto space = PosixFileSystem::SpaceAt(path);
    if (!space) return space;
    space->total = 64 * kMebibyte;
    space->free = available_ - std::min(available_, space->allocated);
    return space;
  }

 private:
  const uint64_t available_;
  const std::atomic<bool>& held_;
};

// Proposes `count` commands of `bytes` during one fsync, and returns how many
// are admitted. The reserve and the margin take 6 MiB of `available`.
int AdmittedOf(int count, uint64_t bytes, uint64_t available) {
  const std::string root = testing::TempDir() + "/byte_limits/";
  std::filesystem::remove_all(root);
  std::filesystem::create_directories(root);
  std::atomic<bool> held = false;
  TestCluster cluster(
      1,
      [](NodeOptions& options) {
        options.admit = [](std::string_view, const LogLoad& load) {
          return load.low_on_space ? Fail(ErrorCode::kIo, "full")
                                   : Result<void>();
        };
      },
      [&](NodeId) {
        durable::DiskOptions disk;
        disk.log_directory = root + "log";
        disk.snapshot_directory = root + "snap";
        disk.log.segment_bytes = kMebibyte;
        return DiskLog::Open(disk,
                             [&] {
                               return std::make_unique<SmallVolume>(available,
                                                                    held);
                             })
            .value();
      });
  Node& node = cluster.node(cluster.Leader());
  EXPECT_EQ(node.Propose(Payload("small"), kUnlimited).outcome,
            Outcome::kApplied);
  held = true;
  const Payload command(std::string(bytes, 'x'));
  std::vector<Ticket> tickets(count);
  for (Ticket& ticket : tickets) {
    node.Propose(command, kUnlimited, ticket.TakeDone());
    (void)node.GetStatus();
  }
  held = false;
  return static_cast<int>(std::ranges::count_if(tickets, [&](Ticket& ticket) {
    return cluster.Wait(ticket).reason != Reason::kNoSpace;
  }));
}

// An entry needs room in the log and in the next snapshot.
TEST(WriteBytes, WritesInFlightCountAgainstTheDisk) {
  EXPECT_EQ(AdmittedOf(40, kMebibyte, 17 * kMebibyte), 6);
}

TEST(WriteBytes, OneWriteThatDoesNotFitIsRefused) {
  EXPECT_EQ(AdmittedOf(1, 8 * kMebibyte, 7 * kMebibyte), 0);
  EXPECT_EQ(AdmittedOf(1, 4 * kMebibyte, 7 * kMebibyte), 1);
}

}  // namespace
}  // namespace raft
// NOLINTEND(misc-const-correctness)

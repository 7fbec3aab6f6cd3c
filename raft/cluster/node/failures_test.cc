// A node reports a stalled disk at Stop, and a log entry that it cannot read.
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/gate.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace raft {
namespace {

class GatedSyncs : public durable::PosixFileSystem {
 public:
  explicit GatedSyncs(Gate& gate)
      : PosixFileSystem(/*syncs=*/false), gate_(gate) {}

  Result<void> SyncData(durable::FileHandle file) override {
    gate_.Pass();
    return PosixFileSystem::SyncData(file);
  }

 private:
  Gate& gate_;
};

TEST(NodeFailures, StopDoesNotSucceedWhileAnFsyncHangs) {
  const std::string root = testing::TempDir() + "/hanging_fsync";
  std::filesystem::remove_all(root);
  std::filesystem::create_directories(root);
  durable::DiskOptions disk;
  disk.log_directory = root + "/log";
  disk.snapshot_directory = root + "/snap";
  disk.log.segment_bytes = 4096;
  disk.reserve_bytes = 0;
  Gate gate;
  const auto files = [&] { return std::make_unique<GatedSyncs>(gate); };
  TestCluster cluster(
      1,
      [](NodeOptions& options) {
        options.stop_timeout = std::chrono::milliseconds(200);
      },
      [&](NodeId) { return DiskLog::Open(disk, files).value(); });
  Node& node = cluster.node(cluster.Leader());
  gate.Close();
  node.Propose(Payload("x"), kElection, [](Answer&&) {});
  gate.AwaitSomebody();
  EXPECT_FALSE(node.Stop().has_value());
  gate.Open();
}

// Skipping it would let this member's state differ from the others'.
TEST(NodeFailures, ALibraryEntryOfALaterVersionStopsTheNode) {
  MemoryStorage storage;
  Snapshot members;
  members.conf_state.voters = {1};
  ASSERT_TRUE(storage.ApplySnapshot(std::make_shared<const Snapshot>(members)));
  const Entry entry = {.term = 1,
                       .index = 1,
                       .data = Payload(EncodeRegistryEntry({}) + "future 1\n")};
  storage.Append({&entry, 1});
  storage.SetHardState({.term = 1, .vote = kNone, .commit = 1});
  TestCluster cluster(
      1, [](NodeOptions&) {},
      [&](NodeId) { return std::make_unique<MemoryLog>(std::move(storage)); });
  ASSERT_TRUE(
      cluster.Until([&] { return cluster.node(1).GetGlance().stopped; }));
  EXPECT_TRUE(cluster.node(1).GetGlance().complaint.contains("entry 1"));
}

}  // namespace
}  // namespace raft

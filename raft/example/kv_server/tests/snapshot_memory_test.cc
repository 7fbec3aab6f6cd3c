// What a snapshot takes of memory besides the store itself: every node pays it,
// again and again.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "raft/base/held_memory.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv_server/store/machine.h"
#include "raft/transport/exchange.h"
#include "raft/types.h"

namespace kv {
namespace {

constexpr uint64_t kTicks = 10'000;
constexpr size_t kValueBytes = 1 << 20;
constexpr size_t kValues = 64;

class Nobody : public Roster {
 public:
  void Joined(raft::NodeId, const std::string&) override {}
  void Left(raft::NodeId) override {}
};

std::unique_ptr<raft::LogStore> OpenLog() {
  raft::durable::DiskOptions options;
  options.log_directory = testing::TempDir() + "/log";
  options.snapshot_directory = testing::TempDir() + "/snapshots";
  options.cache_bytes = 1 << 20;
  auto log = raft::DiskLog::Open(options, [] {
    return std::make_unique<raft::durable::PosixFileSystem>(/*syncs=*/false);
  });
  return std::move(log.value());
}

void Put(raft::Node& node, const std::string& key, const std::string& value) {
  const raft::Payload command(Encode({.key = key, .value = value}));
  while (node.Propose(command, kTicks).outcome != raft::Outcome::kApplied) {
  }
}

// Of a store with kValues values.
raft::Payload SnapshotOf(bool compatible, Roster& roster) {
  Machine machine({.compatible = compatible}, roster);
  for (size_t i = 0; i < kValues; ++i) {
    raft::Entry entry;
    entry.data = raft::Payload(Encode(
        {.key = std::to_string(i), .value = std::string(kValueBytes, 'v')}));
    EXPECT_TRUE(machine.Apply(entry).has_value());
  }
  std::string bytes;
  const auto write =
      std::get<raft::StateMachine::Pieces>(machine.TakePicture());
  EXPECT_TRUE(write([&](std::string_view piece) { bytes += piece; }));
  return raft::Payload(bytes);
}

TEST(SnapshotMemory, MakingOneTakesLittleHoweverLargeTheStoreIs) {
  raft::Exchange exchange;
  raft::Exchange::Line line(exchange, 1);
  Nobody nobody;
  Machine machine({}, nobody);
  raft::NodeOptions options;
  options.config = raft::Config::Recommended(1);
  options.founders = {{1, {}}};
  options.tick = std::chrono::milliseconds(5);
  options.snapshot_every = kValues + 20;
  const auto node =
      raft::Node::Start(options, OpenLog(), line, machine).value();
  for (size_t i = 0; i < kValues; ++i) {
    Put(*node, std::to_string(i), std::string(kValueBytes, 'v'));
  }
  ASSERT_EQ(node->GetGlance().snapshot, 0u);

  ASSERT_GT(raft::HeldMemory::Now(), kValues * kValueBytes);
  const raft::HeldMemory held;
  while (node->GetGlance().snapshot == 0) Put(*node, "small", "value");
  EXPECT_LT(held.most(), 8 * kValueBytes);
}

// In both forms: the store, which has copies of all values, and little else.
TEST(SnapshotMemory, RestoringOneTakesLittleBesidesTheStore) {
  for (const bool compatible : {false, true}) {
    Nobody nobody;
    raft::Snapshot snapshot;
    snapshot.data = SnapshotOf(compatible, nobody);
    ASSERT_GT(snapshot.data.size(), kValues * kValueBytes);
    Machine machine({.compatible = compatible}, nobody);
    const raft::HeldMemory held;
    ASSERT_TRUE(machine.Restore(snapshot).has_value());
    EXPECT_LT(held.most(), (kValues + 8) * kValueBytes) << compatible;
  }
}

}  // namespace
}  // namespace kv

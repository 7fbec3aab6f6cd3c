// A node stops at a log entry that it cannot read.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "raft/base/payload.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace raft {
namespace {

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

// A node that comes back: what it goes on from, and what a crash leaves.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/driver.h"
#include "raft/example/guide/cluster.h"
#include "raft/example/guide/member.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace guide {
namespace {

TEST(Restart, AMemberGoesOnFromItsSnapshotAndItsLog) {
  Cluster cluster(3);
  const raft::NodeId leader = cluster.AwaitLeader();
  const raft::NodeId other = leader % 3 + 1;
  std::vector<std::string> all;
  for (int i = 0; i < 20; ++i) {
    all.push_back(std::to_string(i));
    cluster[leader].node().Propose(raft::Payload(all.back())).value();
    cluster.Settle();
    if (i == 9) cluster[other].Compact(/*keep=*/0);
  }
  cluster.Stop(other);
  cluster.Start(other);
  // What it had not heard to be committed comes when a leader says so.
  cluster.AwaitLeader();
  cluster.Pass(2);
  EXPECT_EQ(cluster[other].commands(), all);
}

TEST(Restart, BootstrapIsForEmptyStoragesOnly) {
  Cluster cluster(1);
  cluster.Stop(1);
  const raft::Peer founders[] = {{1, {}}};
  const raft::Result<void> again = cluster.Start(1).node().Bootstrap(founders);
  EXPECT_EQ(again.error().Text(), "can't bootstrap a nonempty Storage");
}

// A snapshot replaced the log, and the process ended before the hard state that
// goes with it was written.
TEST(Restart, AHardStateThatACrashLeftBehindIsRepaired) {
  raft::MemoryStorage disk;
  disk.SetHardState({.term = 2, .vote = 1, .commit = 5});
  disk.ApplySnapshot(std::make_shared<const raft::Snapshot>(raft::Snapshot{
                         .conf_state = {.voters = {1, 2, 3}},
                         .index = 9,
                         .term = 3}))
      .value();
  const raft::Config config = raft::Config::Recommended(1);
  EXPECT_EQ(raft::RawNode::Create(config, disk).error().code,
            raft::ErrorCode::kBadState);

  disk.SetHardState(raft::RepairedHardState(disk.hard_state(), disk));

  EXPECT_EQ(disk.hard_state(), (raft::HardState{.term = 3, .commit = 9}));
  EXPECT_TRUE(raft::RawNode::Create(config, disk).has_value());
}

// The node cannot know whether the state machine has the kept entries.
TEST(Restart, EntriesBeforeTheSnapshotNeedAnAppliedIndex) {
  for (const raft::Index compacted : {0, 1, 3}) {
    raft::MemoryStorage disk;
    disk.Append({{{1, 1}, {1, 2}, {1, 3}, {1, 4}}});
    disk.SetHardState({.term = 1, .commit = 4});
    disk.CreateSnapshot(3, raft::ConfState{.voters = {1}}, {}).value();
    if (compacted != 0) disk.Compact(compacted).value();
    const auto guessed = raft::RawNode::Create({.id = 1}, disk);
    ASSERT_EQ(guessed.has_value(), compacted == 3);
    EXPECT_TRUE(guessed || guessed.error().Text().contains("applied to 3"));
    EXPECT_TRUE(raft::RawNode::Create({.id = 1, .applied = 3}, disk));
  }
}

}  // namespace
}  // namespace guide

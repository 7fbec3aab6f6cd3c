#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

// Node 1 applies `indexes` after `before` and says that `after` is applied.
Scene Applies(raft::Index before, std::vector<raft::Index> indexes,
              raft::Index after) {
  Scene scene = Quiet(1, 2);
  scene.step.before.applied = before;
  scene.step.after.applied = after;
  for (const raft::Index index : indexes) {
    scene.applied.push_back(EntryOf(index, 2));
  }
  return scene;
}

raft::SnapshotPtr SnapshotAt(raft::Index index) {
  raft::Snapshot snapshot;
  snapshot.index = index;
  return std::make_shared<const raft::Snapshot>(std::move(snapshot));
}

TEST(AppliedContiguous, HoldsWhenOneFollowsTheOther) {
  EXPECT_TRUE(Holds(AppliedContiguous(Applies(4, {}, 4).View(), Ghost())));
  EXPECT_TRUE(Holds(AppliedContiguous(Applies(4, {5, 6}, 6).View(), Ghost())));
}

TEST(AppliedContiguous, HoldsAcrossASnapshot) {
  for (Scene scene : {Applies(4, {}, 9), Applies(4, {5}, 9),
                      Applies(4, {5, 10}, 10), Applies(4, {10}, 10)}) {
    scene.installed = SnapshotAt(9);
    EXPECT_TRUE(Holds(AppliedContiguous(scene.View(), Ghost())));
  }
}

TEST(AppliedContiguous, HoldsWhenARestartBeginsAtTheSnapshot) {
  Scene scene = Restarted(1, 2);
  scene.log = FakeLog(5, {2, 2});
  scene.step.durable.snapshot_index = 4;
  scene.applied = {EntryOf(5, 2)};
  scene.step.after.applied = 5;
  EXPECT_TRUE(Holds(AppliedContiguous(scene.View(), Ghost())));
  EXPECT_TRUE(Holds(AppliedContiguous(Crashed(1, 2).View(), Ghost())));
}

TEST(AppliedContiguous, FallsWhenAnEntryIsLeftOut) {
  EXPECT_TRUE(
      Falls(AppliedContiguous(Applies(4, {6}, 6).View(), Ghost()),
            "applied_contiguous",
            "node 1 applied entry 6, but the next entry to apply was 5"));
}

TEST(AppliedContiguous, FallsWhenAnEntryIsAppliedAgain) {
  EXPECT_FALSE(Holds(AppliedContiguous(Applies(4, {4}, 4).View(), Ghost())));
}

TEST(AppliedContiguous, FallsWhenAGapFollowsASnapshot) {
  Scene scene = Applies(4, {11}, 11);
  scene.installed = SnapshotAt(9);
  EXPECT_TRUE(
      Falls(AppliedContiguous(scene.View(), Ghost()), "applied_contiguous",
            "node 1 applied entry 11, but the next entry to apply was 10"));
}

TEST(AppliedContiguous, FallsWhenARestartLeavesEntriesOut) {
  Scene scene = Restarted(1, 2, {1, 1, 2});
  scene.applied = {EntryOf(2, 1)};
  scene.step.after.applied = 2;
  EXPECT_FALSE(Holds(AppliedContiguous(scene.View(), Ghost())));
}

TEST(AppliedContiguous, FallsWhenTheNodeSaysOtherwise) {
  EXPECT_TRUE(
      Falls(AppliedContiguous(Applies(4, {5}, 6).View(), Ghost()),
            "applied_contiguous",
            "node 1 reports applied index 6, but its last applied entry is 5"));
}

}  // namespace
}  // namespace invariants

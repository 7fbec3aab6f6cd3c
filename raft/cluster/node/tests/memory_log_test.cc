#include "raft/cluster/node/memory_log.h"

#include <gtest/gtest.h>

#include <utility>

#include "raft/storage/memory_storage.h"
#include "raft/storage/test_data.h"
#include "raft/types.h"

namespace raft {
namespace {

TEST(MemoryLog, RepairsAHardStateThatIsOlderThanTheSnapshot) {
  MemoryStorage storage;
  storage.SetHardState({.term = 2, .vote = kNone, .commit = 1});
  ASSERT_TRUE(storage.ApplySnapshot(SnapshotOf(5, 2)));
  const MemoryLog log(std::move(storage));
  EXPECT_EQ(log.storage().hard_state().commit, 5U);
}

TEST(MemoryLog, AnOlderSnapshotCompactsNothing) {
  MemoryStorage storage;
  storage.Append(EntriesOf(1, {1, 1, 1, 1, 1}));
  MemoryLog log(std::move(storage));
  log.Compact(SnapshotOf(5, 1), /*keep=*/4);
  log.Compact(SnapshotOf(3, 1), /*keep=*/0);
  EXPECT_EQ(log.view().FirstIndex(), 2U);
}

}  // namespace
}  // namespace raft

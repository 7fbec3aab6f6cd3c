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

}  // namespace
}  // namespace raft

#include "raft/cluster/node/memory_log.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace raft {
namespace {

TEST(MemoryLog, RepairsAHardStateThatIsOlderThanTheSnapshot) {
  const auto snapshot = std::make_shared<Snapshot>();
  snapshot->index = 5;
  snapshot->term = 2;
  MemoryStorage storage;
  storage.SetHardState({.term = 2, .vote = kNone, .commit = 1});
  ASSERT_TRUE(storage.ApplySnapshot(snapshot));
  const MemoryLog log(std::move(storage));
  EXPECT_EQ(log.storage().hard_state().commit, 5U);
}

}  // namespace
}  // namespace raft

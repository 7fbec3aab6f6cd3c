#include "raft/durable/file_system/paths.h"

#include <gtest/gtest.h>

namespace raft::durable {
namespace {

// A new directory is durable only if its parent is synced, however the user has
// spelled its path.
TEST(Paths, TheParentIgnoresTrailingSlashes) {
  EXPECT_EQ(ParentOf("data/log"), "data");
  EXPECT_EQ(ParentOf("data/log/"), "data");
  EXPECT_EQ(ParentOf("/data/log//"), "/data");
  EXPECT_EQ(ParentOf("log/"), ".");
  EXPECT_EQ(ParentOf("/log"), "/");
  EXPECT_EQ(ParentOf("//"), "/");
}

TEST(Paths, TheRootKeepsOneSlash) {
  EXPECT_EQ(WithoutLastSlashes("a//"), "a");
  EXPECT_EQ(WithoutLastSlashes("//"), "/");
  EXPECT_EQ(WithoutLastSlashes(""), "");
}

}  // namespace
}  // namespace raft::durable

#include "harness/wal/find_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "harness/world/disk/sim_file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace harness {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr const char* kSegment = "0000000000000000-0000000000000000.wal";

// A folder as a cluster on one machine leaves it, and one of something else.
class FindLogTest : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const char* path :
         {"/c", "/c/kv-1", "/c/kv-1/log", "/c/kv-1/snap", "/c/kv-2",
          "/c/kv-2/wal", "/c/other", "/empty"}) {
      ASSERT_TRUE(files_.MakeDirectory(path).has_value()) << path;
    }
    AddFile("/c/kv-1/log/", kSegment);
    AddFile("/c/", "log");  // What its processes said.
  }
  void AddFile(const std::string& directory, const char* name) {
    const auto added =
        raft::durable::ReplaceFile(files_, directory + name, "x");
    ASSERT_TRUE(added.has_value()) << added.error().detail;
  }

  SimFileSystem files_;
};

TEST_F(FindLogTest, TheNodesInADirectoryAreFound) {
  EXPECT_THAT(*FindNodes(files_, "/c"), ElementsAre("/c/kv-1", "/c/kv-2"));
  EXPECT_THAT(*FindNodes(files_, "/c/"), ElementsAre("/c/kv-1", "/c/kv-2"));
}

TEST(FindNodesOnDisk, RefusesALinkToAMissingVolume) {
  const std::string folder = ::testing::TempDir() + "find_nodes";
  std::filesystem::remove_all(folder);
  std::filesystem::create_directories(folder + "/kv-1/wal");
  raft::durable::PosixFileSystem files;
  ASSERT_TRUE(FindNodes(files, folder).has_value());
  std::filesystem::create_symlink(folder + "/unmounted", folder + "/kv-2");
  const auto nodes = FindNodes(files, folder);
  ASSERT_FALSE(nodes.has_value());
  EXPECT_THAT(nodes.error().detail, HasSubstr("kv-2 is a broken link"));
}

TEST_F(FindLogTest, LostAndFoundIsNoNode) {
  ASSERT_TRUE(files_.MakeDirectory("/c/lost+found"));
  AddFile("/c/lost+found/", kSegment);
  EXPECT_THAT(*FindNodes(files_, "/c"), ElementsAre("/c/kv-1", "/c/kv-2"));
}

TEST_F(FindLogTest, ANodeOrALogIsItself) {
  EXPECT_THAT(*FindNodes(files_, "/c/kv-1"), ElementsAre("/c/kv-1"));
  EXPECT_THAT(*FindNodes(files_, "/c/kv-1/log"), ElementsAre("/c/kv-1/log"));
}

TEST_F(FindLogTest, WhatHasNoLogIsJudgedByItself) {
  EXPECT_THAT(*FindNodes(files_, "/empty"), ElementsAre("/empty"));
  EXPECT_THAT(FindNodes(files_, "/none").error().detail, HasSubstr("/none"));
}

TEST_F(FindLogTest, AFileOfThatNameIsNoLog) {
  EXPECT_EQ(FindLog(files_, "/c", "")->log, "/c");
  const auto node = FindLog(files_, "/c/kv-1", "");
  EXPECT_EQ(node->log, "/c/kv-1/log");
  EXPECT_EQ(node->snapshots, "/c/kv-1/snap");
}

}  // namespace
}  // namespace harness

#include "raft/example/kv_server/server/memory_limit.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>

namespace kv {
namespace {

uint64_t LimitWithFiles(const std::map<std::string, std::string>& files) {
  const std::filesystem::path root = testing::TempDir() + "/cgroup_root";
  std::filesystem::remove_all(root);
  for (const auto& [path, text] : files) {
    std::filesystem::create_directories((root / path).parent_path());
    std::ofstream(root / path) << text << '\n';
  }
  return CgroupMemoryLimit(root);
}

TEST(CgroupMemoryLimit, IsTheLowestOfTheGroupAndItsAncestors) {
  EXPECT_EQ(LimitWithFiles({{"proc/self/cgroup", "0::/a/b:c"},
                            {"sys/fs/cgroup/a/memory.max", "3000"},
                            {"sys/fs/cgroup/a/b:c/memory.max", "max"},
                            {"sys/fs/cgroup/a/b:c/memory.high", "4000"},
                            {"sys/fs/cgroup/other/memory.max", "1"}}),
            3000U);
  EXPECT_EQ(LimitWithFiles({{"proc/self/cgroup", "0::/"},
                            {"sys/fs/cgroup/memory.high", "500"}}),
            500U);
}

TEST(CgroupMemoryLimit, FindsAContainersOwnGroupOfVersion1AtTheRoot) {
  EXPECT_EQ(
      LimitWithFiles({{"proc/self/cgroup", "5:cpu:/x\n4:memory:/docker/id"},
                      {"sys/fs/cgroup/memory/memory.limit_in_bytes", "2000"}}),
      2000U);
}

TEST(CgroupMemoryLimit, IsUnlimitedWithoutCgroups) {
  EXPECT_EQ(LimitWithFiles({}), UINT64_MAX);
}

}  // namespace
}  // namespace kv

#include "raft/example/kv_server/cgroup/cgroup_memory.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>

namespace kv {
namespace {

using Files = std::map<std::string, std::string>;

CgroupMemory WithFiles(const Files& files) {
  const std::filesystem::path root = testing::TempDir() + "/cgroup_root";
  std::filesystem::remove_all(root);
  for (const auto& [path, text] : files) {
    std::filesystem::create_directories((root / path).parent_path());
    std::ofstream(root / path) << text << '\n';
  }
  return ReadCgroupMemory(root);
}

uint64_t LimitWithFiles(const Files& files) { return WithFiles(files).limit; }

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

TEST(CgroupMemoryLimit, SeesAParentOfVersion1OutsideTheContainer) {
  const CgroupMemory memory = WithFiles(
      {{"proc/self/cgroup", "4:memory:/task/c"},
       {"sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712"},
       {"sys/fs/cgroup/memory/memory.stat",
        "cache 7\nhierarchical_memory_limit 1000\ntotal_rss 300"}});
  EXPECT_EQ(memory.limit, 1000U);
  EXPECT_EQ(memory.available, 700U);
}

TEST(CgroupMemoryLimit, LeavesTheLeastOfAnyAncestor) {
  EXPECT_EQ(WithFiles({{"proc/self/cgroup", "0::/a/b:c"},
                       {"sys/fs/cgroup/a/memory.max", "3000"},
                       {"sys/fs/cgroup/a/memory.stat", "anon 2900\nfile 50"},
                       {"sys/fs/cgroup/a/b:c/memory.max", "2000"}})
                .available,
            100U);
}

TEST(CgroupMemoryLimit, IsUnlimitedWithoutCgroups) {
  EXPECT_EQ(LimitWithFiles({}), UINT64_MAX);
  EXPECT_EQ(WithFiles({}).available, UINT64_MAX);
}

}  // namespace
}  // namespace kv

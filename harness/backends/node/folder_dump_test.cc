#include "harness/backends/node/folder_dump.h"

#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <thread>

#include "harness/backends/node/folder_recorder.h"

namespace harness::node_sim {
namespace {

std::string EmptyFolder(const std::string& name) {
  const std::string folder = testing::TempDir() + "/" + name;
  std::filesystem::remove_all(folder);
  std::filesystem::create_directory(folder);
  return folder;
}

// As in a compaction: the manifest always names a file that exists.
TEST(FolderDump, ACopyIsOfOneMoment) {
  const std::string folder = EmptyFolder("compacting") + "/";
  const auto compact = [&](int number) {
    std::ofstream(folder + std::to_string(number)) << "data";
    std::filesystem::create_symlink(std::to_string(number), folder + "next");
    std::filesystem::rename(folder + "next", folder + "manifest");
    std::filesystem::remove(folder + std::to_string(number - 1));
  };
  compact(0);
  std::atomic<bool> done = false;
  const std::jthread store([&] {
    for (int number = 1; number < 3000; ++number) compact(number);
    done = true;
  });
  for (int copies = 0; !done || copies == 0;) {
    auto image = TryToCopy(folder);
    if (!image) continue;
    ++copies;
    ASSERT_EQ((*image)[image->at("manifest").link].pages[0], "data");
  }
}

TEST(FolderDump, APowerCutKeepsASyncedPageThatIsDirtyAgain) {
  const std::string folder = EmptyFolder("synced");
  std::ofstream(folder + "/file") << "synced";
  SyncImage(folder);
  std::ofstream(folder + "/file", std::ios::app) << " and more";
  FolderImage image =
      TryToCopy(folder, {.finds_unwritten = ReportsUnwrittenPages(folder)})
          .value_or(FolderImage());
  LoseUnwrittenPages(image, {});
  EXPECT_TRUE(image["file"].pages[0].starts_with("synced"));
}

TEST(FolderRecorder, SeesWritesInANewFolder) {
  const std::string folder = EmptyFolder("recorded");
  FolderRecorder recorder(folder);
  std::filesystem::create_directories(folder + "/a/b");
  std::ofstream(folder + "/a/b/file") << "index" << std::flush << " data";
  const size_t copies = recorder.Finish();
  ASSERT_GE(copies, 2U);
  EXPECT_EQ(
      recorder.ImageOf(copies - 2).value_or(FolderImage())["a/b/file"].pages[0],
      "index");
}

}  // namespace

}  // namespace harness::node_sim

// What a log that is made does to its surroundings, and what it refuses.
#include <gtest/gtest.h>

#include <filesystem>
#include <iterator>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/log.h"

namespace raft::wal {
namespace {

namespace fs = std::filesystem;

TEST(LogBirth, RemovesOlderAttemptsAndNothingThatOnlyLooksSo) {
  const std::string path = ::testing::TempDir() + "/tidy";
  const auto attempts = {".tmp", ".00000000000000a7.tmp"};
  const auto others = {"-backup-of-monday.tmp", ".backup-of-monday.tmp", "2"};
  for (const char* end : attempts) fs::create_directory(path + end);
  for (const char* end : others) fs::create_directory(path + end);
  durable::PosixFileSystem files;
  auto log = Log::Create(files, path + "/", {.preallocate = false}, {});
  ASSERT_TRUE(log) << log.error().detail;
  EXPECT_TRUE(log->Close());
  for (const char* end : attempts) EXPECT_FALSE(fs::exists(path + end)) << end;
  for (const char* end : others) EXPECT_TRUE(fs::exists(path + end)) << end;
}

TEST(LogBirth, AFailureLeavesNoFileOpen) {
  struct Files : durable::PosixFileSystem {
    Result<void> SyncDirectory(std::string_view /*path*/) override {
      return Fail(ErrorCode::kIo, "I/O error");
    }
  } files;
  const auto open_files = [] {
    return std::distance(fs::directory_iterator("/proc/self/fd"), {});
  };
  const auto before = open_files();
  EXPECT_FALSE(Log::Create(files, ::testing::TempDir() + "/failed",
                           {.preallocate = false}, {}));
  EXPECT_EQ(open_files(), before);
}

}  // namespace
}  // namespace raft::wal

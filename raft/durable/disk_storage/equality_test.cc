// The model checker compares storages to tell states apart.
#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <string>

#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/disk_storage/disk_view.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/contents.h"
#include "raft/types.h"

namespace raft::durable {
namespace {

TEST(StorageEquality, ACopyIsEqualUntilTheOriginalIsWritten) {
  const std::string root = testing::TempDir() + "/storage_equality";
  std::filesystem::remove_all(root);
  std::filesystem::create_directories(root);
  DiskOptions options;
  options.log_directory = root + "/log";
  options.snapshot_directory = root + "/snap";
  options.log.segment_bytes = 4096;
  PosixFileSystem files(/*syncs=*/false);
  OpenedDisk disk = StartDisk(files, options).value();
  const DiskStorage copy(disk.storage, files);
  EXPECT_TRUE(disk.storage == copy);
  const HardState state = {.term = 1, .vote = 1, .commit = 0};
  ASSERT_TRUE(disk.storage.Write(nullptr, {}, &state).has_value());
  EXPECT_FALSE(disk.storage == copy);
  EXPECT_TRUE(disk.storage.Close().has_value());
}

TEST(StorageEquality, ViewsCompareTheContentsOfTheirSnapshots) {
  PosixFileSystem files(/*syncs=*/false);
  const auto view = [&](const char* data) {
    Snapshot snapshot;
    snapshot.data = Payload(data);
    return DiskView(files, {}, std::make_shared<const Snapshot>(snapshot),
                    wal::Contents(1));
  };
  EXPECT_TRUE(view("a") == view("a"));
  EXPECT_FALSE(view("a") == view("b"));
}

}  // namespace
}  // namespace raft::durable

// After an I/O error, a node leaves its directories as they are.
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <future>
#include <latch>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/worker.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/types.h"

namespace raft {
namespace {

struct DiskState {
  std::atomic<bool> fails = false;
  std::atomic<int> space_checks = 0;
  std::atomic<int> open_files = 0;
  std::string unsyncable;  // A directory.
};

class FailingFiles : public durable::PosixFileSystem {
 public:
  explicit FailingFiles(DiskState& disk) : disk_(disk) {}

  Result<durable::PathKind> Kind(std::string_view path) override {
    if (disk_.fails) return Fail(ErrorCode::kIo, "I/O error");
    return PosixFileSystem::Kind(path);
  }
  Result<durable::FileHandle> Open(std::string_view path,
                                   durable::OpenMode mode) override {
    Result<durable::FileHandle> file = PosixFileSystem::Open(path, mode);
    if (file) ++disk_.open_files;
    return file;
  }
  void Close(durable::FileHandle file) override {
    --disk_.open_files;
    PosixFileSystem::Close(file);
  }
  Result<void> Rename(std::string_view from, std::string_view to) override {
    if (disk_.fails) return Fail(ErrorCode::kIo, "I/O error");
    return PosixFileSystem::Rename(from, to);
  }
  Result<void> SyncDirectory(std::string_view path) override {
    if (path == disk_.unsyncable) return Fail(ErrorCode::kIo, "I/O error");
    return PosixFileSystem::SyncDirectory(path);
  }
  std::optional<durable::DiskSpace> SpaceAt(std::string_view path) override {
    ++disk_.space_checks;
    return PosixFileSystem::SpaceAt(path);
  }

 private:
  DiskState& disk_;
};

durable::DiskOptions OptionsFor(const std::string& name) {
  durable::DiskOptions options;
  options.log_directory = durable::Join(testing::TempDir(), name + "-wal");
  options.snapshot_directory =
      durable::Join(testing::TempDir(), name + "-snap");
  options.log.segment_bytes = 4096;
  return options;
}

TEST(DiskErrors, ConcurrentStopsReportNone) {
  durable::DiskOptions options = OptionsFor("stops");
  options.reserve_bytes = 0;
  for (int round = 0; round < 100; ++round) {
    const auto log = DiskLog::Open(options, [] {
                       return std::make_unique<durable::PosixFileSystem>();
                     }).value();
    std::latch start(4);
    std::array<std::future<Result<void>>, 4> stops;
    for (auto& stop : stops) {
      stop = std::async(std::launch::async, [&] {
        start.arrive_and_wait();
        return log->Stop(std::chrono::steady_clock::now() +
                         std::chrono::hours(1));
      });
    }
    for (auto& stop : stops) ASSERT_TRUE(stop.get());
  }
}

TEST(DiskErrors, ANewIdentityFileStaysIfALogMayExist) {
  const durable::DiskOptions options = OptionsFor("undo");
  const std::string path = IdentityPath(options.snapshot_directory);
  DiskState disk;
  FailingFiles files(disk);
  bool created = false;
  ASSERT_TRUE(OpenIdentityFile(files, options, created));
  disk.fails = true;
  UndoIdentityFile(files, options);
  disk.fails = false;
  EXPECT_EQ(files.Kind(path).value(), durable::PathKind::kFile);
  UndoIdentityFile(files, options);
  EXPECT_EQ(files.Kind(path).value(), durable::PathKind::kNothing);
}

int SpaceChecksAfterASnapshot(bool fails) {
  // clang-tidy 19 overlooks the calls that change these variables.
  // NOLINTBEGIN(misc-const-correctness)
  DiskState disk;
  std::promise<bool> written;
  Worker loop;
  // NOLINTEND(misc-const-correctness)
  const auto log = DiskLog::Open(OptionsFor(fails ? "failed" : "saved"), [&] {
                     return std::make_unique<FailingFiles>(disk);
                   }).value();
  log->Start(loop, [&, first = true](const Result<size_t>& writes) mutable {
    if (!first) return;
    first = false;
    disk.space_checks = 0;
    log->Turn(0, /*outdated=*/false);
    written.set_value(writes.has_value());
  });
  const auto snapshot = std::make_shared<Snapshot>();
  snapshot->index = snapshot->term = 1;
  disk.fails = fails;
  loop.Post([&] { EXPECT_TRUE(log->Write(snapshot, {}, nullptr, true)); });
  EXPECT_NE(written.get_future().get(), fails);
  loop.Close();
  loop.Join();
  const auto deadline =
      std::chrono::steady_clock::now() + std::chrono::hours(1);
  EXPECT_NE(log->Stop(deadline).has_value(), fails);
  return disk.space_checks;
}

TEST(DiskErrors, TheReserveIsNotRefilledAfterAFailedWrite) {
  EXPECT_GT(SpaceChecksAfterASnapshot(/*fails=*/false), 0);
  EXPECT_EQ(SpaceChecksAfterASnapshot(/*fails=*/true), 0);
}

TEST(DiskErrors, AnIdentityFileOfAnInterruptedFirstStartIsSynced) {
  const durable::DiskOptions options = OptionsFor("interrupted");
  DiskState disk;
  FailingFiles files(disk);
  bool created = false;
  ASSERT_TRUE(OpenIdentityFile(files, options, created));
  disk.unsyncable = options.snapshot_directory;
  EXPECT_FALSE(OpenIdentityFile(files, options, created));
  disk.unsyncable.clear();
  EXPECT_TRUE(OpenIdentityFile(files, options, created));
}

TEST(DiskErrors, AStoredIdentityIsSyncedBeforeItIsUsed) {
  const durable::DiskOptions options = OptionsFor("renamed");
  DiskState disk;
  const auto open = [&] {
    return DiskLog::Open(options,
                         [&] { return std::make_unique<FailingFiles>(disk); });
  };
  ASSERT_TRUE(open());
  FailingFiles files(disk);
  ASSERT_TRUE(durable::ReplaceFile(
      files, IdentityPath(options.snapshot_directory), "identity"));
  disk.unsyncable = options.snapshot_directory;
  EXPECT_FALSE(open());
  disk.unsyncable.clear();
  EXPECT_TRUE(open());
}

// The destructor of a FileSystem need not close its files.
TEST(DiskErrors, ALogThatIsNeverStoppedOrFailsToOpenClosesItsFiles) {
  const durable::DiskOptions options = OptionsFor("closed");
  DiskState disk;
  const auto opens = [&] {
    return DiskLog::Open(options,
                         [&] { return std::make_unique<FailingFiles>(disk); })
        .has_value();
  };
  ASSERT_TRUE(opens());
  EXPECT_EQ(disk.open_files, 0);
  FailingFiles files(disk);
  ASSERT_TRUE(durable::ReplaceFile(
      files, IdentityPath(options.snapshot_directory), "identity"));
  for (const std::string& directory :
       {options.log_directory, options.snapshot_directory}) {
    disk.unsyncable = directory;
    EXPECT_FALSE(opens()) << directory;
    EXPECT_EQ(disk.open_files, 0) << directory;
  }
}

TEST(DiskErrors, AnExceptionInTheAppendThreadIsReported) {
  struct ThrowingFiles : FailingFiles {
    using FailingFiles::FailingFiles;
    Result<durable::PathKind> Kind(std::string_view path) override {
      if (auto kind = FailingFiles::Kind(path)) return kind;
      throw std::runtime_error("thrown");
    }
  };
  // NOLINTBEGIN(misc-const-correctness)
  DiskState disk;
  std::string reported;
  Worker loop;
  // NOLINTEND(misc-const-correctness)
  auto log = DiskLog::Open(OptionsFor("throwing"), [&] {
               return std::make_unique<ThrowingFiles>(disk);
             }).value();
  log->Start(loop, [&](const Result<size_t>& writes) {
    if (!writes) reported = writes.error().Text();
  });
  disk.fails = true;
  EXPECT_TRUE(log->SaveIdentity("identity"));
  EXPECT_FALSE(
      log->Stop(std::chrono::steady_clock::now() + std::chrono::hours(1)));
  loop.Close();
  loop.Join();
  EXPECT_TRUE(reported.contains("thrown")) << reported;
}

}  // namespace
}  // namespace raft

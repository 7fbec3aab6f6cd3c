// A log is created in an existing empty directory, such as a mounted volume.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/durable/trial_disk.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/read_log.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::Result;
using raft::durable::OpenedDisk;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// Both directories are new volumes, and the member has stored its identity.
TrialDisk NewVolumes() {
  SimFileSystem files;
  for (const char* const path :
       {"d", "d/wal", "d/snap", "d/wal/lost+found", "d/snap/lost+found"}) {
    EXPECT_TRUE(files.MakeDirectory(path));
  }
  for (const char* const path : {".", "d", "d/wal", "d/snap"}) {
    EXPECT_TRUE(files.SyncDirectory(path));
  }
  TrialDisk disk(TrialDisk::Options(), files);
  disk.SetBytes("d/snap/identity", "");
  return disk;
}

// A new log starts with one entry of `term`.
Result<OpenedDisk> Start(TrialDisk& disk, raft::Term term) {
  return raft::durable::StartDisk(
      disk.files(), disk.options(),
      {.entries = {TrialDisk::EntryAt(1, term)}, .state = {term, 0, 1}});
}

TEST(EmptyDirectory, ACrashAtAnyCallLeavesTheWholeLogOrNone) {
  const auto create = [](TrialDisk& disk) {
    const Result<OpenedDisk> started = Start(disk, 1);
    return started ? Result<void>{} : std::unexpected(started.error());
  };
  int completed = 0;
  int recreated = 0;
  ForEachCrashOf(NewVolumes(), create, [&](TrialDisk& left, bool done) {
    ++left.options().log.number;
    const Result<OpenedDisk> started = Start(left, 2);
    ASSERT_TRUE(started) << started.error().detail;
    EXPECT_THAT(started->warnings, IsEmpty());
    const raft::Term term = started->storage.TermAt(1).value();
    EXPECT_EQ(started->storage.hard_state(), (raft::HardState{term, 0, 1}));
    EXPECT_TRUE(!done || term == 1);
    completed += done ? 1 : 0;
    recreated += term == 2 ? 1 : 0;
    EXPECT_THAT(left.files().List("d/wal").value(),
                ElementsAre("0000000000000000-0000000000000000.wal",
                            "lost+found", "synced", "tail"));
  });
  EXPECT_GT(completed, 0);
  EXPECT_GT(recreated, 0);
}

TEST(EmptyDirectory, AnyOtherFileMakesItALostLog) {
  for (const std::string name : {"tail", "0.tmp", "notes.txt"}) {
    TrialDisk disk = NewVolumes();
    disk.SetBytes("d/wal/" + name, "x");
    const SimFileSystem before = disk.files();
    EXPECT_FALSE(Start(disk, 1)) << name;
    EXPECT_FALSE(raft::wal::Log::Create(disk.files(), "d/wal", {}, {})) << name;
    EXPECT_TRUE(disk.files() == before);
  }
}

TEST(EmptyDirectory, IsRefusedBesideSnapshots) {
  TrialDisk disk = NewVolumes();
  disk.SetBytes("d/snap/" + raft::durable::SnapshotFileName({1, 5}), "x");
  const Result<OpenedDisk> started = Start(disk, 1);
  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().detail,
            "d/snap has snapshots, but d/wal has no log for them");
}

TEST(EmptyDirectory, IsRefusedIfTheOptionsSaySo) {
  TrialDisk disk = NewVolumes();
  disk.options().create_in_empty_directory = false;
  const Result<OpenedDisk> started = Start(disk, 1);
  ASSERT_FALSE(started);
  EXPECT_THAT(started.error().detail,
              HasSubstr("the directory contains no log"));
}

// Lets a second creator run to its end just before the first one's nth step.
class InterruptedFiles : public raft::durable::PosixFileSystem {
 public:
  InterruptedFiles(int nth, std::string directory)
      : PosixFileSystem(false), nth_(nth), directory_(std::move(directory)) {}
  Result<int> Open(std::string_view path,
                   raft::durable::OpenMode mode) override {
    Step();
    return PosixFileSystem::Open(path, mode);
  }
  Result<void> Lock(int file) override {
    Step();
    return PosixFileSystem::Lock(file);
  }
  Result<std::vector<std::string>> List(std::string_view path) override {
    Step();
    return PosixFileSystem::List(path);
  }
  Result<void> Rename(std::string_view from, std::string_view to) override {
    Step();
    return PosixFileSystem::Rename(from, to);
  }

  bool Interrupted() const { return nth_ <= 0; }
  bool SecondCreated() const { return second_created_; }

 private:
  void Step() {
    if (--nth_ != 0) return;
    PosixFileSystem files(false);
    second_created_ =
        raft::wal::Log::Create(files, directory_,
                               {.preallocate = false, .number = 2}, {})
            .has_value();
  }

  int nth_;
  std::string directory_;
  bool second_created_ = false;
};

TEST(EmptyDirectory, OfTwoCreatorsExactlyOneSucceeds) {
  for (int nth = 1;; ++nth) {
    const std::string path = ::testing::TempDir() + "/" + std::to_string(nth);
    std::filesystem::create_directory(path);
    InterruptedFiles files(nth, path);
    const bool created =
        raft::wal::Log::Create(files, path, {.preallocate = false, .number = 1},
                               {})
            .has_value();
    EXPECT_NE(created, files.SecondCreated()) << nth;
    if (!files.Interrupted()) break;
    EXPECT_EQ(raft::wal::ReadLog(files, path, 0).value().number,
              created ? 1 : 2);
  }
}

}  // namespace
}  // namespace harness

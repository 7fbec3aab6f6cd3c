// No error leaves a temporary file, and a start removes those of a crash.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/durable/trial_disk.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/error.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/log.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::Result;
using raft::durable::Put;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using Names = std::vector<std::string>;

// Also clears the fault.
Names TemporaryFiles(SimFileSystem& files) {
  files.ClearFault();
  Names found;
  for (const char* const directory : {"d", "d/wal", "d/snap"}) {
    for (const std::string& name : files.List(directory).value_or(Names{})) {
      if (name.ends_with(".tmp")) found.push_back(name);
    }
  }
  return found;
}

// Lets each call of `action` fail in turn, and then each amount of space.
void ExpectNoTemporaryFiles(const TrialDisk& disk, const DiskAction& action) {
  int failures = 0;
  for (uint64_t call = 1;; ++call) {
    TrialDisk tried(disk);
    tried.files().SetFault({.nth = call});
    failures += action(tried) ? 0 : 1;
    if (tried.files().has_fault()) break;
    EXPECT_THAT(TemporaryFiles(tried.files()), IsEmpty()) << "call " << call;
  }
  EXPECT_GT(failures, 4);
  for (uint64_t space = 0;; space += 16) {
    ASSERT_LT(space, 20'000) << "the action never succeeds";
    TrialDisk tried(disk);
    tried.files().SetSpace(tried.files().used() + space);
    if (action(tried)) break;
    EXPECT_THAT(TemporaryFiles(tried.files()), IsEmpty()) << "space " << space;
  }
}

TEST(TemporaryFiles, AFailedSnapshotLeavesNone) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 3, 1) && disk.Commit(3));
  ExpectNoTemporaryFiles(disk, [](TrialDisk& d) { return d.Compact(3); });
  ExpectNoTemporaryFiles(disk, [](TrialDisk& d) { return d.Install(9, 2); });
}

TEST(TemporaryFiles, AFailedSegmentOrTailFileLeavesNone) {
  ExpectNoTemporaryFiles(TrialDisk(),
                         [](TrialDisk& d) { return d.Save(1, 1, 1, 5000); });
}

TEST(TemporaryFiles, AFailedCreationLeavesNone) {
  for (const bool directory_exists : {false, true}) {
    SimFileSystem files;
    ASSERT_TRUE(files.MakeDirectory("d"));
    ASSERT_TRUE(!directory_exists || files.MakeDirectory("d/wal"));
    ExpectNoTemporaryFiles(
        TrialDisk(TrialDisk::Options(), files), [](TrialDisk& d) {
          const auto log =
              raft::wal::Log::Create(d.files(), "d/wal", d.options().log, {});
          return log ? Result<void>{} : std::unexpected(log.error());
        });
  }
}

TEST(TemporaryFiles, ASnapshotWhoseDataFailsLeavesNone) {
  TrialDisk disk;
  int calls = 0;
  EXPECT_FALSE(raft::durable::SaveSnapshot(
      disk.files(), "d/snap", {.data = {}, .conf_state = {}, .index = 1},
      [&](const Put& put) -> Result<void> {
        put("data");
        if (++calls == 1) return {};
        return raft::Fail(raft::ErrorCode::kIo);
      }));
  EXPECT_THAT(TemporaryFiles(disk.files()), IsEmpty());
}

TEST(TemporaryFiles, ASnapshotOverTheLimitIsRefusedBeforeAnyFileCall) {
  SimFileSystem files;
  const std::string piece(size_t{1} << 20, 'x');
  const Result<void> saved = raft::durable::SaveSnapshot(
      files, "d/snap", {.data = {}, .conf_state = {}, .index = 1},
      [&](const Put& put) -> Result<void> {
        for (int i = 0; i < 2048; ++i) put(piece);
        return {};
      });
  ASSERT_FALSE(saved);
  EXPECT_THAT(saved.error().detail,
              HasSubstr("exceed the limit of 2147483647"));
  EXPECT_EQ(files.calls(), 0);
}

TEST(TemporaryFiles, AStartRemovesThoseOfACrashAndKeepsTheIdentity) {
  TrialDisk disk;
  disk.Kill();
  ASSERT_TRUE(disk.files().MakeDirectory("d/wal.0000000000000005.tmp"));
  const std::string snapshot =
      "d/snap/" + raft::durable::SnapshotFileName({1, 1}) + ".tmp";
  for (const std::string& path :
       Names{"d/wal.0000000000000005.tmp/tail", "d/wal/0.tmp", "d/wal/tail.tmp",
             "d/wal/first.0000000000000005.tmp", snapshot, "d/snap/identity",
             "d/snap/identity.tmp", "d/snap/reserve", "d/wal/reserve"}) {
    disk.SetBytes(path, "x");
  }
  const auto started = raft::durable::StartDisk(disk.files(), disk.options());
  ASSERT_TRUE(started) << started.error().detail;
  EXPECT_THAT(started->warnings, IsEmpty());
  EXPECT_THAT(TemporaryFiles(disk.files()), IsEmpty());
  EXPECT_THAT(disk.files().List("d/snap").value(),
              ElementsAre("identity", "reserve"));
}

}  // namespace
}  // namespace harness

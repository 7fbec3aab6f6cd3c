// What must be true of a storage before anybody is told what it holds.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/durable/trial_disk.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/log.h"

namespace harness {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Loses all that a power cut can take.
void LoseUnsynced(TrialDisk& disk) {
  SimFileSystem& files = disk.files();
  files.ClearFault();
  files.Crash(std::vector<uint32_t>(files.CrashChoices().size(), 0));
}

// Without marks nothing shows what was synced.
TEST(Opening, MakesDurableWhatAKilledProcessHadNotSynced) {
  for (const bool marks : {true, false}) {
    raft::durable::DiskOptions options = TrialDisk::Options();
    options.log.marks = marks;
    TrialDisk disk(options);
    ASSERT_TRUE(disk.Save(1, 2, 1) && disk.Write(3, 5, 2, 400));
    disk.Kill();
    ASSERT_EQ(disk.Start(), "");
    LoseUnsynced(disk);
    ASSERT_EQ(disk.Start(), "");
    EXPECT_THAT(disk.Terms(), ElementsAre(1, 1, 2, 2, 2)) << marks;
    EXPECT_EQ(disk.storage().hard_state().term, 2);
  }
}

// etcd records a snapshot before it writes the file, in its place.
TEST(Opening, MakesASnapshotDurableBeforeTheLogIsCompactedForIt) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.snapshots_kept = 1;
  TrialDisk disk(options);
  ASSERT_TRUE(disk.Save(1, 12, 1, 1600) && disk.Commit(11));
  disk.Stop();
  auto log = raft::wal::Log::Open(disk.files(), options.log_directory,
                                  options.log, 0);
  ASSERT_TRUE(log);
  ASSERT_TRUE(log->log.AppendSnapshot({.index = 11, .term = 1}));
  ASSERT_TRUE(log->log.Close());
  const auto file = disk.files().Open(
      options.snapshot_directory + "/" +
          raft::durable::SnapshotFileName({.term = 1, .index = 11}),
      raft::durable::OpenMode::kCreate);
  ASSERT_TRUE(file);
  const std::string bytes =
      raft::durable::EncodeSnapshotFile(*TrialDisk::SnapshotAt(11, 1));
  ASSERT_TRUE(disk.files().Write(*file, 0, bytes));
  disk.Kill();
  ASSERT_EQ(disk.Start(), "");
  const size_t segments = disk.Segments().size();
  ASSERT_TRUE(disk.storage().Sync());
  ASSERT_LT(disk.Segments().size(), segments) << "the log is compacted";
  LoseUnsynced(disk);
  EXPECT_EQ(disk.Start(), "");
  EXPECT_EQ(disk.storage().FirstIndex(), 12);
}

// A node's own snapshot may have its file and not be recorded yet when a newer
// one arrives, for which the log is compacted.
TEST(Opening, ASnapshotThatWasNeverRecordedAsksForNoOldSegments) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.snapshots_kept = 1;
  TrialDisk disk(options);
  ASSERT_TRUE(disk.Save(1, 16, 1, 1600));
  ASSERT_TRUE(raft::durable::SaveSnapshot(disk.files(),
                                          options.snapshot_directory,
                                          *TrialDisk::SnapshotAt(4, 1)));
  const auto compact = [](TrialDisk& tried) { return tried.Compact(14); };
  ForEachCrashOf(disk, compact, [](TrialDisk& left, bool /*done*/) {
    EXPECT_EQ(left.Start(), "");
    EXPECT_THAT(left.warnings(), Not(Contains(HasSubstr("obsolete"))));
  });
}

TEST(Opening, WithoutRoomForTheCopyOfATornTailNothingIsCutOff) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log.preallocate = false;
  TrialDisk disk(options);
  ASSERT_TRUE(disk.Save(1, 2, 1) && disk.Write(3, 3, 1, 1600));
  disk.Kill();
  const std::string path = disk.Segments().back();
  std::string bytes = disk.files().Bytes(path);
  bytes.replace(1024, 512, 512, '\0');
  disk.SetBytes(path, bytes);
  disk.files().SetSpace(disk.files().used() + 500);
  EXPECT_THAT(disk.Start(), HasSubstr("No space left on device"));
  EXPECT_EQ(disk.files().Bytes(path), bytes);
  disk.files().SetSpace(std::nullopt);
  ASSERT_EQ(disk.Start(), "");
  EXPECT_THAT(disk.warnings(),
              ElementsAre(HasSubstr("if this disk ignores fsync")));
  EXPECT_THAT(disk.Terms(), ElementsAre(1, 1));
}

}  // namespace
}  // namespace harness

// Logs on disks that fail, are full, or hold snapshots of long ago: what is
// there stays as it is, and whoever asked gets one line.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "harness/durable/trial_disk.h"
#include "harness/wal/log_cut.h"
#include "harness/wal/log_report.h"
#include "harness/wal/show_log.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/error.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/snapshots/snapshot_directory.h"

namespace harness {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// A node that has stopped, with a snapshot at 8 and entries up to 12.
class BadDisksTest : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(disk_.Save(1, 12, 1, 900));
    ASSERT_TRUE(disk_.Compact(8));
    disk_.Stop();
  }
  const std::string& Log() { return disk_.options().log_directory; }
  const std::string& Snapshots() { return disk_.options().snapshot_directory; }

  TrialDisk disk_;
};

void ExpectOneLine(const raft::Error& error) {
  EXPECT_NE(error.detail, "");
  EXPECT_THAT(error.detail, Not(HasSubstr("\n")));
}

TEST_F(BadDisksTest, AReportSaysThatTheLogCannotBeReadWhicheverCallFails) {
  const SimFileSystem before = disk_.files();
  uint64_t nth = 1;
  for (;; ++nth) {
    SimFileSystem files = before;
    files.SetFault({.nth = nth, .lasting = true});
    const auto report = ReportOn(files, Log(), Snapshots());
    raft::Result<void> shown;
    if (report) {
      EXPECT_EQ(report->verdict, LogVerdict::kIntact);
      shown = ShowLog(files, *report, [](std::string_view) {});
    } else {
      shown = std::unexpected(report.error());
    }
    EXPECT_TRUE(files == before) << "nothing is written";
    EXPECT_EQ(shown.has_value(), files.calls() - before.calls() < nth);
    if (shown) break;
    ExpectOneLine(shown.error());
  }
  EXPECT_GT(nth, 5u) << "it has to read something";
}

TEST_F(BadDisksTest, ACopyThatFailsIsNoCopyAndTheLogStaysWhereverItDoes) {
  const SimFileSystem before = disk_.files();
  const CutRequest request = {.directory = Log(),
                              .snapshots = Snapshots(),
                              .after = 10,
                              .to = "copy",
                              .number = 5};
  const auto expect_no_copy = [&](SimFileSystem& files) {
    const auto cut = CutLog(files, request);
    if (cut) return false;
    ExpectOneLine(cut.error());
    files.ClearFault();
    files.SetSpace({});
    EXPECT_EQ(*files.Kind("copy.tmp"), raft::durable::PathKind::kNothing);
    const bool is_there =
        *files.Kind(request.to) != raft::durable::PathKind::kNothing;
    EXPECT_THAT(cut.error().detail,
                HasSubstr(is_there ? "copy is complete" : ""));
    const auto report = ReportOn(files, Log(), Snapshots());
    EXPECT_TRUE(report && report->verdict == LogVerdict::kIntact);
    return true;
  };
  uint64_t nth = 1;
  for (;; ++nth) {
    SimFileSystem files = before;
    files.SetFault({.nth = nth});
    if (!expect_no_copy(files)) break;
  }
  EXPECT_GT(nth, 20u);
  uint64_t room = 0;
  for (;; room += 300) {
    SimFileSystem files = before;
    files.SetSpace(before.used() + room);
    if (!expect_no_copy(files)) break;
  }
  EXPECT_GT(room, 1000u);
}

TEST_F(BadDisksTest, TheIdentityAndReservedSpaceAreNotReported) {
  const auto without = ReportOn(disk_.files(), Log(), Snapshots());
  for (const char* const name : {"/identity.tmp", "/reserve"}) {
    disk_.SetBytes(Snapshots() + name, "x");
  }
  disk_.SetBytes(Log() + "/reserve", "x");
  disk_.SetBytes(Snapshots() + "/identity", "");
  ASSERT_TRUE(disk_.files().MakeDirectory(Log() + "/lost+found"));
  const auto with = ReportOn(disk_.files(), Log(), Snapshots());
  ASSERT_TRUE(without && with);
  EXPECT_EQ(Conclusion(*with), Conclusion(*without));
  EXPECT_EQ(with->unread, without->unread);
  EXPECT_EQ(with->snapshots.size(), without->snapshots.size());
}

// The node would not start.
TEST_F(BadDisksTest, ALogWhoseOnlySnapshotIsDamagedIsDamaged) {
  ASSERT_EQ(disk_.Start(), "");
  ASSERT_TRUE(disk_.Save(13, 30, 1, 900));
  ASSERT_TRUE(disk_.Compact(20));
  ASSERT_TRUE(disk_.Compact(28));
  disk_.Stop();
  const auto sound = ReportOn(disk_.files(), Log(), Snapshots());
  ASSERT_TRUE(sound);
  ASSERT_EQ(sound->verdict, LogVerdict::kIntact);
  ASSERT_EQ(sound->snapshots.size(), 2u);
  for (const SnapshotFile& snapshot : sound->snapshots) {
    EXPECT_EQ(snapshot.why, "");
    disk_.files().FlipBit(Snapshots() + "/" + snapshot.file, 20, 3);
  }
  const auto damaged = ReportOn(disk_.files(), Log(), Snapshots());
  ASSERT_TRUE(damaged);
  EXPECT_EQ(damaged->verdict, LogVerdict::kDamaged);
  EXPECT_THAT(Conclusion(*damaged),
              HasSubstr("no readable, recorded snapshot covers"));
  std::string text;
  ASSERT_TRUE(ShowLog(disk_.files(), *damaged, [&](std::string_view piece) {
    text += piece;
  }));
  EXPECT_THAT(text, HasSubstr(sound->snapshots[0].file));
  EXPECT_NE(disk_.Start(), "");
}

// Where etcd removed old segments, snapshots may be left that the log does not
// reach any more.
TEST_F(BadDisksTest, SnapshotsFromBeforeTheLogDoNotCount) {
  ASSERT_EQ(disk_.Start(), "");
  ASSERT_TRUE(disk_.Save(13, 30, 1, 900));
  ASSERT_TRUE(disk_.Compact(20));
  ASSERT_TRUE(disk_.Compact(28));
  disk_.Stop();
  const auto without = ReportOn(disk_.files(), Log(), Snapshots());
  ASSERT_TRUE(without);
  ASSERT_GT(without->first, 4u) << "the log has lost its beginning";
  ASSERT_TRUE(raft::durable::SaveSnapshot(disk_.files(), Snapshots(),
                                          *TrialDisk::SnapshotAt(3, 1)));
  const auto with = ReportOn(disk_.files(), Log(), Snapshots());
  ASSERT_TRUE(with);
  EXPECT_EQ(Conclusion(*with), Conclusion(*without));
  EXPECT_EQ(with->verdict, LogVerdict::kIntact);
}

}  // namespace
}  // namespace harness

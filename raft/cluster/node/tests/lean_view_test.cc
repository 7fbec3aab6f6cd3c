#include "raft/cluster/node/lean_view.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/disk_storage/disk_view.h"
#include "raft/durable/disk_storage/start_disk.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/types.h"

namespace raft {
namespace {

SnapshotPtr SnapshotAt(Index index) {
  Snapshot snapshot;
  snapshot.data = Payload("the state at " + std::to_string(index));
  snapshot.conf_state.voters = {1};
  snapshot.index = index;
  snapshot.term = 2;
  return std::make_shared<const Snapshot>(std::move(snapshot));
}

// Views of a disk that has the snapshot at 5.
class LeanViewTest : public ::testing::Test {
 protected:
  void SetUp() override {
    const std::string name =
        ::testing::UnitTest::GetInstance()->current_test_info()->name();
    options_.log_directory = ::testing::TempDir() + "/" + name + "-log";
    options_.snapshot_directory = ::testing::TempDir() + "/" + name;
    durable::DiskStorage disk = Start();
    ASSERT_TRUE(disk.Write(SnapshotAt(5), {}, nullptr));
    ASSERT_TRUE(disk.Close());
  }
  durable::DiskStorage Start() {
    return std::move(durable::StartDisk(files_, options_)->storage);
  }
  LeanView View() { return LeanView(Start().Split(files_).view); }
  Result<SnapshotPtr> Load(const EntryId& end) {
    return durable::LoadSnapshot(files_, options_.snapshot_directory, end);
  }

  durable::DiskOptions options_;
  durable::PosixFileSystem files_{/*syncs=*/false};
};

TEST_F(LeanViewTest, TheSnapshotOfAStartIsForgottenOnceItWasGiven) {
  LeanView view = View();
  view.Rest();
  std::weak_ptr<const Snapshot> given;
  {
    const SnapshotPtr snapshot = view.Snapshot().value();
    EXPECT_EQ(*snapshot, *SnapshotAt(5));
    given = snapshot;
  }
  EXPECT_FALSE(given.expired());
  view.Rest();
  EXPECT_TRUE(given.expired());
  EXPECT_EQ(view.Load()->conf_state.voters, IdList{1});
  EXPECT_EQ(view.FirstIndex(), 6u);
}

TEST_F(LeanViewTest, WhoAsksLaterGetsItOnceItWasRead) {
  LeanView view = View();
  (void)view.Snapshot();
  view.Rest();
  EXPECT_EQ(view.TakeWantedSnapshot(), std::nullopt) << "nobody has asked";
  EXPECT_EQ(view.Snapshot().error().code,
            ErrorCode::kSnapshotTemporarilyUnavailable);
  const auto wanted = view.TakeWantedSnapshot();
  ASSERT_EQ(wanted, (EntryId{2, 5}));
  EXPECT_FALSE(view.Snapshot().has_value());
  EXPECT_EQ(view.TakeWantedSnapshot(), std::nullopt) << "it is being read";
  ASSERT_TRUE(view.TakeSnapshot(*wanted, Load(*wanted)));
  view.Rest();
  EXPECT_EQ(*view.Snapshot().value(), *SnapshotAt(5));
  view.Rest();
  EXPECT_FALSE(view.Snapshot().has_value());
}

// Two may lag at once: one copy is enough for them.
TEST_F(LeanViewTest, OneThatSomebodyHasIsNotReadAgain) {
  LeanView view = View();
  const SnapshotPtr sent = view.Snapshot().value();
  view.Rest();
  EXPECT_EQ(view.Snapshot(), sent);
}

// A leader that reads one for a peer loses its office, and gets one itself.
TEST_F(LeanViewTest, OneThatIsBeingWrittenIsNotRead) {
  LeanView view = View();
  (void)view.Snapshot();
  view.Rest();
  (void)view.Snapshot();
  const EntryId wanted = view.TakeWantedSnapshot().value();
  const SnapshotPtr next = SnapshotAt(9);
  view.Show(view.Prepare(next, {}, nullptr, true));
  view.Borrow(next);
  ASSERT_TRUE(view.TakeSnapshot(wanted, Load(wanted)));
  EXPECT_EQ(view.TakeWantedSnapshot(), std::nullopt) << "there is no file yet";
}

// Its peer may be gone by the time that it was read.
TEST_F(LeanViewTest, OneThatNobodyFetchesIsForgottenWithTheNext) {
  LeanView view = View();
  (void)view.Snapshot();
  view.Rest();
  (void)view.Snapshot();
  const EntryId wanted = view.TakeWantedSnapshot().value();
  std::weak_ptr<const Snapshot> read;
  {
    const auto snapshot = Load(wanted);
    ASSERT_TRUE(view.TakeSnapshot(wanted, snapshot));
    read = *snapshot;
  }
  view.Rest();
  EXPECT_FALSE(read.expired()) << "somebody may still come";
  const SnapshotPtr next = SnapshotAt(9);
  view.Show(view.Prepare(next, {}, nullptr, true));
  view.Borrow(next);
  view.Rest();
  EXPECT_TRUE(read.expired());
}

TEST_F(LeanViewTest, AnEarlierFetchDoesNotReleaseASnapshotThatWasJustRead) {
  LeanView view = View();
  ASSERT_TRUE(view.Snapshot());
  view.Rest();
  ASSERT_FALSE(view.Snapshot());
  const EntryId wanted = view.TakeWantedSnapshot().value();
  {
    const SnapshotPtr borrowed = Load(wanted).value();
    view.Borrow(borrowed);
    ASSERT_TRUE(view.Snapshot());
  }
  ASSERT_TRUE(view.TakeSnapshot(wanted, Load(wanted)));
  view.Rest();
  EXPECT_TRUE(view.Snapshot());
}

TEST_F(LeanViewTest, OnlyTheNewestMustBeReadable) {
  LeanView view = View();
  (void)view.Snapshot();
  view.Rest();
  (void)view.Snapshot();
  const EntryId wanted = view.TakeWantedSnapshot().value();
  const Result<SnapshotPtr> gone = Load({2, 4});
  ASSERT_FALSE(gone.has_value());
  EXPECT_FALSE(view.TakeSnapshot(wanted, gone));
  // One that a leader has sent comes meanwhile.
  (void)view.Snapshot();
  ASSERT_TRUE(view.TakeWantedSnapshot());
  const SnapshotPtr next = SnapshotAt(9);
  view.Show(view.Prepare(next, {}, nullptr, true));
  view.Borrow(next);
  EXPECT_TRUE(view.TakeSnapshot(wanted, gone));
  EXPECT_EQ(view.Snapshot(), next);
}

}  // namespace
}  // namespace raft

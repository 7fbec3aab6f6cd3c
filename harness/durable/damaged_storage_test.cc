// Damage to the files of a stopped member: its detection, and the repair.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "harness/durable/trial_disk.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_file.h"

namespace harness {
namespace {

using testing::HasSubstr;

// Entries 1 to 3 of term 2, on member 1 of three.
class DamagedStorage : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(disk_.Save(1, 3, 2, 20));
    for (const raft::NodeId id : {1U, 2U, 3U})
      record_.registry.directories[id] = {.id = id, .index = 1};
  }
  void LoseTail() {
    disk_.Kill();
    ASSERT_TRUE(raft::durable::ReplaceFile(
        disk_.files(), raft::IdentityPath(snapshots_),
        raft::EncodeIdentityRecord(record_)));
    const std::string bytes = disk_.files().Bytes(disk_.Segments().back());
    disk_.SetBytes(disk_.Segments().back(),
                   bytes.substr(0, bytes.find_last_not_of('\0') - 9));
    disk_.files().Crash(disk_.files().SeenChoices());
  }
  static raft::Result<void> Repair(TrialDisk& disk) {
    const auto repair = raft::RepairMember(disk.files(), disk.options(), 1, 99);
    if (!repair) return std::unexpected(repair.error());
    return {};
  }
  void ExpectRefusal(const std::string& why) {
    const SimFileSystem before = disk_.files();
    const raft::Result<void> repair = Repair(disk_);
    ASSERT_FALSE(repair);
    EXPECT_THAT(repair.error().detail, HasSubstr(why));
    EXPECT_TRUE(raft::WouldRepairMember(disk_.files(), disk_.options(), 1) ==
                std::unexpected(repair.error()));
    EXPECT_TRUE(disk_.files() == before);
  }

  TrialDisk disk_;
  const std::string snapshots_ = disk_.options().snapshot_directory;
  raft::IdentityRecord record_ = {.directory = 1, .term_bound = 5};
};

TEST_F(DamagedStorage, EveryLossOfASyncedRecordIsRefused) {
  for (const auto end : {&TrialDisk::Kill, &TrialDisk::Stop}) {
    TrialDisk ended = disk_;
    (ended.*end)();
    const std::string path = ended.Segments().back();
    const std::string bytes = ended.files().Bytes(path);
    for (size_t at = 0; at <= bytes.find_last_not_of('\0'); ++at) {
      for (const size_t zeros : {size_t{0}, bytes.size() - at}) {
        TrialDisk damaged = ended;
        damaged.SetBytes(path, bytes.substr(0, at) + std::string(zeros, '\0'));
        const SimFileSystem before = damaged.files();
        ASSERT_NE(damaged.Start(), "") << at;
        ASSERT_TRUE(damaged.files() == before) << at;
      }
    }
  }
}

TEST_F(DamagedStorage, ADamagedSyncedFileIsWrittenAgain) {
  disk_.Kill();
  disk_.SetBytes(disk_.options().log_directory + "/synced",
                 std::string(100, 'f'));
  ASSERT_EQ(disk_.Start(), "");
  LoseTail();
  EXPECT_THAT(disk_.Start(), HasSubstr("synced records are lost"));
}

TEST_F(DamagedStorage, AnObsoleteSegmentIsDropped) {
  ASSERT_TRUE(disk_.Save(4, 80, 2) && disk_.Compact(5) && disk_.Compact(78));
  disk_.Stop();
  disk_.files().FlipBit(disk_.Segments().front(), 2000, 1);
  ASSERT_EQ(disk_.Start(), "");
  EXPECT_THAT(disk_.warnings(), testing::Contains(HasSubstr("obsolete")));
  EXPECT_EQ(disk_.storage().LastIndex(), 80U);
  EXPECT_TRUE(disk_.ShowsWhatWasWritten());
  disk_.Kill();
  EXPECT_EQ(disk_.Start(), "");
}

// The older snapshot ends at each place around the start of the second segment.
TEST_F(DamagedStorage, AStartAfterDamageCanBeRepeatedOrChangesNothing) {
  ASSERT_TRUE(disk_.Save(4, 80, 2));
  size_t started = 0;
  size_t refused = 0;
  for (raft::Index older = 1; older < 50; ++older) {
    TrialDisk disk = disk_;
    ASSERT_TRUE(disk.Compact(older) && disk.Compact(78));
    disk.Stop();
    disk.files().Discard(disk_.Segments().front());
    disk.SetBytes(
        raft::durable::Join(snapshots_, raft::durable::SnapshotFileName(
                                            {.term = 2, .index = 78})),
        "damaged");
    const SimFileSystem before = disk.files();
    if (disk.Start().empty()) {
      ++started;
      disk.Kill();
      EXPECT_EQ(disk.Start(), "") << older;
    } else {
      ++refused;
      EXPECT_TRUE(disk.files() == before) << older;
    }
  }
  EXPECT_GT(started, 0U);
  EXPECT_GT(refused, 0U);
}

TEST_F(DamagedStorage, ARepairSurvivesACrashAtEachFileOperation) {
  LoseTail();
  const std::string path = disk_.Segments().back();
  const std::string kept =
      snapshots_ + "/damaged-5/log" + path.substr(path.rfind('/'));
  size_t resumed = 0;
  ForEachCrashOf(disk_, Repair, [&](TrialDisk& left, bool /*done*/) {
    const auto record = raft::ReadIdentityRecord(left.files(), snapshots_);
    resumed += record->repair != raft::RepairPhase::kNone ? 1U : 0U;
    // Once the floor is stored, an ordinary start finishes the repair.
    bool created = false;
    ASSERT_TRUE(record->term_floor != 0 || Repair(left));
    ASSERT_TRUE(raft::OpenIdentityFile(left.files(), left.options(), created));
    ASSERT_EQ(left.Start(), "");
    EXPECT_EQ(left.storage().LastIndex(), 0U);
    EXPECT_EQ(left.storage().hard_state(), raft::HardState{.term = 6});
    EXPECT_EQ(raft::ReadIdentityRecord(left.files(), snapshots_)->term_floor,
              5U);
    EXPECT_EQ(left.files().Bytes(kept), disk_.files().Bytes(path));
  });
  EXPECT_GT(resumed, 50U);
}

TEST_F(DamagedStorage, ASecondRepairKeepsTheFilesOfTheFirst) {
  LoseTail();
  ASSERT_TRUE(Repair(disk_));
  disk_.SetBytes(disk_.Segments().back(), "");
  ASSERT_TRUE(Repair(disk_));
  EXPECT_THAT(*disk_.files().List(snapshots_),
              testing::IsSupersetOf({"damaged-5", "damaged-6"}));
}

TEST_F(DamagedStorage, AStaleBoundRefusesARepair) {
  record_.term_bound = 1;
  LoseTail();
  ExpectRefusal("older than its log");
}

TEST_F(DamagedStorage, TwoVotersRefuseARepair) {
  record_.registry.directories.erase(3);
  LoseTail();
  ExpectRefusal("no quorum");
}

TEST_F(DamagedStorage, TheStoredVotersDecideARepair) {
  for (const raft::StoredVoters& voters :
       {raft::StoredVoters{2, {1}}, {2, {1, 2, 3}, {1, 2}}}) {
    record_.voters = voters;
    LoseTail();
    ExpectRefusal("If the other members have a leader, replace the member");
  }
  record_.registry.directories.erase(3);
  record_.voters = {2, {2}};  // A learner.
  LoseTail();
  EXPECT_TRUE(Repair(disk_));
}

TEST_F(DamagedStorage, AFlippedBitInAnyHeadPermitsARepair) {
  ASSERT_TRUE(disk_.Save(4, 40, 2));
  LoseTail();
  for (const std::string& path : disk_.Segments()) {
    for (uint64_t at = 0; at < 64; ++at) {
      TrialDisk damaged = disk_;
      damaged.files().FlipBit(path, at, 0);
      const raft::Result<void> repair = Repair(damaged);
      ASSERT_TRUE(repair) << repair.error().Text();
    }
  }
}

TEST_F(DamagedStorage, ARepairNeedsNoRoomForACopy) {
  ASSERT_TRUE(disk_.Save(4, 80, 2) && disk_.Compact(40));
  LoseTail();
  const std::string reserve = snapshots_ + "/reserve";
  disk_.SetBytes(reserve, std::string(1500, 'r'));
  disk_.files().SetSpace(disk_.files().used());
  const raft::Result<void> repair = Repair(disk_);
  EXPECT_TRUE(repair) << repair.error().Text();
}

TEST_F(DamagedStorage, ARepeatedRepairNamesItsFilesUntilAnEntryArrives) {
  const auto set_aside = [this] {
    return raft::RepairMember(disk_.files(), disk_.options(), 1, 99)
        .value()
        .set_aside;
  };
  LoseTail();
  EXPECT_EQ(set_aside(), snapshots_ + "/damaged-5");
  EXPECT_EQ(set_aside(), snapshots_ + "/damaged-5");
  ASSERT_EQ(disk_.Start(), "");
  ASSERT_TRUE(disk_.Save(1, 1, 6));
  disk_.Stop();
  EXPECT_EQ(set_aside(), "");
}

TEST_F(DamagedStorage, ADryRunAnnouncesARepairAndChangesNothing) {
  const auto would_repair = [this] {
    return raft::WouldRepairMember(disk_.files(), disk_.options(), 1).value();
  };
  LoseTail();
  const SimFileSystem before = disk_.files();
  EXPECT_TRUE(would_repair());
  EXPECT_TRUE(disk_.files() == before);
  ASSERT_TRUE(Repair(disk_));
  EXPECT_FALSE(would_repair());
}

TEST_F(DamagedStorage, ARepairAfterAForceGetsANewDirectory) {
  LoseTail();
  ASSERT_TRUE(Repair(disk_));
  record_.term_bound = 4;  // The identity is new, and has no floor.
  ASSERT_TRUE(raft::durable::ReplaceFile(disk_.files(),
                                         raft::IdentityPath(snapshots_),
                                         raft::EncodeIdentityRecord(record_)));
  disk_.SetBytes(disk_.Segments().back(), "");
  ASSERT_TRUE(Repair(disk_));
  const auto record = raft::ReadIdentityRecord(disk_.files(), snapshots_);
  EXPECT_EQ(record->term_floor, 6U);
  EXPECT_EQ(raft::FindRecoverable(disk_.files(), disk_.options())->last.index,
            0U);
}

TEST_F(DamagedStorage, ARepairOfANewMemberDoesNothing) {
  SimFileSystem files;
  EXPECT_EQ(raft::RepairMember(files, disk_.options(), 1, 99).value().set_aside,
            "");
  EXPECT_TRUE(files == SimFileSystem());
}

TEST_F(DamagedStorage, TheWriteThatFillsASegmentIsInSynced) {
  const std::string first = disk_.Segments().back();
  const std::string before = disk_.files().Bytes(first);
  ASSERT_TRUE(disk_.Save(4, 4, 2, 5000));
  disk_.Kill();
  disk_.files().Discard(disk_.Segments().back());
  disk_.files().Discard(disk_.options().log_directory + "/tail");
  disk_.SetBytes(first, before);
  EXPECT_THAT(disk_.Start(), HasSubstr("synced records are lost"));
}

TEST_F(DamagedStorage, AMemberThatWasRolledBackIsNotRepaired) {
  record_.stop_reason = "it has lost entries";
  LoseTail();
  ExpectRefusal(record_.stop_reason);
}

TEST_F(DamagedStorage, AnEmptyVolumeIsNotRepaired) {
  LoseTail();
  const std::string log = disk_.options().log_directory;
  const auto names = disk_.files().List(log);
  for (const std::string& name : *names)
    disk_.files().Discard(raft::durable::Join(log, name));
  ExpectRefusal("not be mounted");
}

}  // namespace

}  // namespace harness

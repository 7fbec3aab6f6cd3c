// Where etcd loses data without a word, and this log says what is wrong: the
// rows of the table in the specification's section 2, in its order.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "harness/durable/trial_disk.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/record.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::HardState;
using raft::durable::PathKind;
using raft::wal::RecordType;
using raft::wal::SegmentRecord;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

raft::Entry EntryOf(raft::Index index, const std::string& data) {
  return {.term = 1, .index = index, .data = raft::Payload(data), .type = {}};
}

// Where a record stands in a segment.
struct Place {
  uint64_t begin = 0;
  uint64_t end = 0;
  RecordType type = RecordType::kCrc;
};

std::vector<Place> PlacesIn(const std::string& segment, uint64_t sequence) {
  std::vector<Place> places;
  raft::wal::SegmentReader reader(segment, sequence, {});
  while (const std::optional<SegmentRecord> read = reader.Next()) {
    places.push_back({read->begin, read->end, read->record.type});
  }
  return places;
}

// What is said of `disk` with this file in place of its own; the file stays as
// it is.
std::string RefusalWith(const TrialDisk& disk, const std::string& path,
                        const std::string& bytes) {
  TrialDisk damaged(disk);
  damaged.SetBytes(path, bytes);
  const std::string refusal = damaged.Start();
  if (!refusal.empty()) {
    EXPECT_EQ(damaged.files().Bytes(path), bytes) << "nothing is erased";
  }
  return refusal;
}

std::string At(const std::string& path, uint64_t offset) {
  return path + " is damaged at " + std::to_string(offset);
}

// Without marks the check does not cover it, and an entry without data reads as
// a state.
TEST(LossesOfEtcd, AnEntryWhoseTypeBecameThatOfAStateIsRefusedByItsPlace) {
  for (const bool marks : {true, false}) {
    raft::durable::DiskOptions options = TrialDisk::Options();
    options.log.marks = marks;
    TrialDisk disk(options);
    const HardState first = {.term = 1, .vote = 1, .commit = 0};
    ASSERT_TRUE(disk.storage().Write(nullptr, {}, &first));
    ASSERT_TRUE(disk.Save(1, 6, 1, 40));
    const HardState state = {.term = 1, .vote = 1, .commit = 4};
    const std::vector no_data = {EntryOf(7, "")};
    ASSERT_TRUE(disk.storage().Write(nullptr, no_data, &state));
    ASSERT_TRUE(disk.storage().Sync());
    disk.Kill();
    const std::string path = disk.Segments().back();
    const std::string whole = disk.files().Bytes(path);
    int entries = 0;
    for (const Place& place : PlacesIn(whole, 0)) {
      if (place.type != RecordType::kEntry) continue;
      ++entries;
      std::string bytes = whole;
      bytes[place.begin + raft::wal::kFrameUnit + 1] = 3;
      EXPECT_THAT(RefusalWith(disk, path, bytes),
                  HasSubstr(At(path, place.begin)))
          << marks;
    }
    EXPECT_EQ(entries, 7);
  }
}

// The other way round: it would replace the last entry by one without data.
TEST(LossesOfEtcd, AStateWhoseTypeBecameThatOfAnEntryIsRefused) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log.marks = false;
  TrialDisk disk(options);
  ASSERT_TRUE(disk.Save(1, 6, 1, 40));
  for (const raft::Index commit : {4, 6}) {
    const HardState state = {.term = 1, .vote = 1, .commit = commit};
    ASSERT_TRUE(disk.storage().Write(nullptr, {}, &state));
    ASSERT_TRUE(disk.storage().Sync());
  }
  disk.Kill();
  const std::string path = disk.Segments().back();
  const std::string whole = disk.files().Bytes(path);
  int states = 0;
  for (const Place& place : PlacesIn(whole, 0)) {
    if (place.type != RecordType::kState) continue;
    ++states;
    std::string bytes = whole;
    bytes[place.begin + raft::wal::kFrameUnit + 1] = 2;
    EXPECT_THAT(RefusalWith(disk, path, bytes), HasSubstr("is damaged"))
        << "at " << place.begin;
  }
  EXPECT_GE(states, 3);
}

// Its vote would be the term of the entry, so that it seems another leader's.
TEST(LossesOfEtcd, SuchAStateIsRefusedWhateverItsVoteAndCommit) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.log.marks = false;
  for (const raft::NodeId vote : {0, 1, 2, 3}) {
    for (const raft::Index commit : {3, 4, 5, 6}) {
      TrialDisk disk(options);
      ASSERT_TRUE(disk.Save(1, 3, 1, 40));
      std::vector entries = {EntryOf(4, ""), EntryOf(5, "a"), EntryOf(6, "b")};
      for (raft::Entry& entry : entries) entry.term = 2;
      const HardState state = {.term = 2, .vote = vote, .commit = commit};
      ASSERT_TRUE(disk.storage().Write(nullptr, entries, &state));
      ASSERT_TRUE(disk.storage().Sync());
      disk.Kill();
      const std::string path = disk.Segments().back();
      std::string bytes = disk.files().Bytes(path);
      const Place last = PlacesIn(bytes, 0).back();
      ASSERT_EQ(last.type, RecordType::kState);
      bytes[last.begin + raft::wal::kFrameUnit + 1] = 2;
      EXPECT_THAT(RefusalWith(disk, path, bytes),
                  HasSubstr(At(path, last.begin)))
          << "vote " << vote << ", commit " << commit;
    }
  }
}

TEST(LossesOfEtcd, AZeroedLengthInTheMiddleIsRefusedAndNothingIsErased) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 9, 1));
  disk.Stop();
  const std::string path = disk.Segments().back();
  const std::string whole = disk.files().Bytes(path);
  std::vector<Place> places = PlacesIn(whole, 0);
  // The last state is the orderly stop's own, and says nothing new.
  places.pop_back();
  for (const Place& place : places) {
    std::string bytes = whole;
    bytes.replace(place.begin, raft::wal::kFrameUnit, raft::wal::kFrameUnit,
                  '\0');
    EXPECT_THAT(RefusalWith(disk, path, bytes),
                HasSubstr(At(path, place.begin)));
  }
}

TEST(LossesOfEtcd, AMissingSegmentIsNamedWhicheverItIs) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 12, 1, 1600));
  disk.Stop();
  const std::vector<std::string> segments = disk.Segments();
  ASSERT_GT(segments.size(), 3);
  for (size_t i = 0; i < segments.size(); ++i) {
    TrialDisk left(disk);
    ASSERT_TRUE(left.files().Remove(segments[i]));
    const std::string refusal = left.Start();
    if (i == 0) {
      EXPECT_THAT(refusal, HasSubstr("segments are missing"));
    } else if (i + 1 < segments.size()) {
      EXPECT_THAT(refusal, HasSubstr("segment " + std::to_string(i) +
                                     " is missing"));
    } else {
      const std::string name = segments[i].substr(segments[i].rfind('/') + 1);
      EXPECT_THAT(refusal, HasSubstr(name + " is missing"));
    }
  }
}

// Or a node could vote a second time, with nothing that it remembers.
TEST(LossesOfEtcd, AnEmptiedSegmentIsNoNewLog) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 3, 1));
  disk.Stop();
  const std::string path = disk.Segments().back();
  const size_t size = disk.files().Bytes(path).size();
  EXPECT_NE(RefusalWith(disk, path, ""), "");
  EXPECT_NE(RefusalWith(disk, path, std::string(size, '\0')), "");
}

TEST(LossesOfEtcd, AFirstBootsStateIsPartOfItsHead) {
  const raft::durable::DiskOptions options = TrialDisk::Options();
  SimFileSystem files;
  ASSERT_TRUE(files.MakeDirectory("d"));
  auto made = raft::durable::DiskStorage::Create(
      files, options,
      {.entries = {EntryOf(1, "a"), EntryOf(2, "b")}, .state = {1, 0, 2}});
  ASSERT_TRUE(made);
  made->Abandon();
  TrialDisk disk(options, files);
  const std::string path = disk.Segments().back();
  std::string bytes = disk.files().Bytes(path);
  const std::vector<Place> places = PlacesIn(bytes, 0);
  ASSERT_EQ(places.back().type, RecordType::kState);
  bytes.replace(places.back().begin, places.back().end - places.back().begin,
                places.back().end - places.back().begin, '\0');
  EXPECT_NE(RefusalWith(disk, path, bytes), "");
}

// Go's records have no marks, wherever it wrote them.
TEST(LossesOfEtcd, AHoleInWhatEtcdAppendedToOurLogIsDamage) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 1, 1));
  disk.Stop();
  disk.options().log.marks = false;
  ASSERT_EQ(disk.Start(), "");
  ASSERT_TRUE(disk.Save(2, 4, 1, 1000));
  disk.Kill();
  const std::string path = disk.Segments().front();
  std::string bytes = disk.files().Bytes(path);
  const size_t begin = bytes.find("entry 3 of term 1");
  ASSERT_NE(begin, std::string::npos);
  constexpr size_t kSector = 512;
  const size_t sector = (begin / kSector + 1) * kSector;
  bytes.replace(sector, kSector, kSector, '\0');
  EXPECT_NE(RefusalWith(disk, path, bytes), "");
}

// What `tail` does not name may be gone without a word.
TEST(LossesOfEtcd, NothingInANewSegmentIsAnsweredBeforeTheTailNamesIt) {
  TrialDisk before;
  ASSERT_TRUE(before.Save(1, 3, 1, 1000));
  const size_t segments = before.Segments().size();
  int answered = 0;
  for (uint64_t nth = 1;; ++nth) {
    TrialDisk disk(before);
    const uint64_t calls = disk.files().calls();
    disk.files().SetFault({.nth = nth});
    const bool saved = disk.Save(4, 8, 1, 1000).has_value();
    const bool struck = disk.files().calls() - calls >= nth;
    disk.Kill();
    if (saved) {
      ASSERT_GT(disk.Segments().size(), segments);
      ASSERT_TRUE(disk.files().Remove(disk.Segments().back()));
      EXPECT_THAT(disk.Start(), HasSubstr("is missing")) << "call " << nth;
      ++answered;
    }
    if (!struck) break;
  }
  EXPECT_GT(answered, 0);
}

TEST(LossesOfEtcd, AnEntryOfElevenMegabytesIsOpenedAgain) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 2, 1));
  ASSERT_TRUE(disk.Save(3, 3, 1, 11'000'000));
  disk.Kill();
  ASSERT_EQ(disk.Start(), "");
  EXPECT_EQ(disk.storage().LastIndex(), 3);
  EXPECT_TRUE(disk.ShowsWhatWasWritten());
}

TEST(LossesOfEtcd, ASyncedPayloadWithAChangedBitIsNamedAndSaidToBeCommitted) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 8, 1, 600));
  ASSERT_TRUE(disk.Commit(5));
  disk.Stop();
  const std::vector<std::string> segments = disk.Segments();
  ASSERT_EQ(segments.size(), 2);
  for (const auto& [path, entry, fate] :
       {std::tuple{segments[0], "entry 3 of term 1", "which is committed"},
        std::tuple{segments[1], "entry 7 of term 1", "not known to be"}}) {
    std::string bytes = disk.files().Bytes(path);
    const size_t at = bytes.find(entry);
    ASSERT_NE(at, std::string::npos);
    bytes[at + 300] ^= 16;
    EXPECT_THAT(RefusalWith(disk, path, bytes),
                AllOf(HasSubstr(path + " is damaged at"), HasSubstr(entry),
                      HasSubstr(fate)));
  }
}

TEST(LossesOfEtcd, APayloadOfZerosWithAChangedBitIsNoTearIfSomethingFollows) {
  TrialDisk disk;
  const std::vector zeros = {EntryOf(1, std::string(1600, '\0'))};
  const HardState state = {.term = 1, .vote = 1, .commit = 0};
  ASSERT_TRUE(disk.storage().Write(nullptr, zeros, &state));
  ASSERT_TRUE(disk.storage().Sync());
  TrialDisk followed(disk);
  ASSERT_TRUE(followed.Save(2, 2, 1));
  for (TrialDisk* const each : {&disk, &followed}) {
    each->Kill();
    const std::string path = each->Segments().back();
    std::string bytes = each->files().Bytes(path);
    bytes[1000] = 1;
    EXPECT_NE(RefusalWith(*each, path, bytes), "");
    // After a power cut, the file `synced` may lag.
    each->options().log.detects_lost_tail = false;
    const std::string refusal = RefusalWith(*each, path, bytes);
    EXPECT_EQ(refusal.empty(), each == &disk) << refusal;
  }
}

TEST(LossesOfEtcd, ASnapshotThatWasNeverRecordedIsNotOpenedAt) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 12, 1, 1600));
  const std::string log = disk.options().snapshot_directory;
  const auto save = [&](TrialDisk& there, raft::Index index, raft::Term term) {
    ASSERT_TRUE(raft::durable::SaveSnapshot(
        there.files(), log, *TrialDisk::SnapshotAt(index, term)));
  };
  TrialDisk compacted(disk);
  disk.Stop();
  save(disk, 8, 1);
  ASSERT_EQ(disk.Start(), "");
  EXPECT_EQ(disk.storage().FirstIndex(), 1);
  // Where the log leads to no other, it is refused; also one of another term
  // than the recorded.
  ASSERT_TRUE(compacted.Compact(8));
  compacted.Stop();
  const std::string recorded = log + "/0000000000000001-0000000000000008.snap";
  ASSERT_TRUE(compacted.files().Remove(recorded));
  save(compacted, 9, 1);
  save(compacted, 8, 2);
  EXPECT_THAT(compacted.Start(), HasSubstr("no snapshot in"));
}

TEST(LossesOfEtcd, AWriteThatFailsMidwayClosesTheLogForGood) {
  for (uint64_t bytes = 0; bytes < 600; bytes += 7) {
    TrialDisk disk;
    ASSERT_TRUE(disk.Save(1, 2, 1));
    disk.files().SetFault({.of = FileCall::kWrite, .short_bytes = bytes});
    const auto failed = disk.Save(3, 3, 1, 600);
    ASSERT_FALSE(failed);
    const std::string before = disk.files().Bytes(disk.Segments().back());
    for (const auto& later :
         {disk.Save(3, 3, 1), disk.storage().Sync(), disk.Compact(2),
          disk.storage().Close()}) {
      ASSERT_FALSE(later);
      EXPECT_EQ(later.error().detail, failed.error().detail);
    }
    EXPECT_EQ(disk.files().Bytes(disk.Segments().back()), before);
    disk.Kill();
    ASSERT_EQ(disk.Start(), "");
    EXPECT_THAT(disk.Terms(), ElementsAre(1, 1));
    ASSERT_TRUE(disk.Save(3, 3, 2));
    EXPECT_THAT(disk.Terms(), ElementsAre(1, 1, 2));
  }
}

TEST(LossesOfEtcd, TermAndVoteSurviveACutAfterAReopenWithoutAState) {
  raft::durable::DiskOptions options = TrialDisk::Options();
  options.snapshots_kept = 1;
  TrialDisk disk(options);
  const HardState state = {.term = 7, .vote = 3, .commit = 0};
  ASSERT_TRUE(disk.storage().Write(nullptr, {}, &state));
  disk.Stop();
  ASSERT_EQ(disk.Start(), "");
  for (raft::Index i = 1; i <= 9; ++i) {
    const std::vector entries = {TrialDisk::EntryAt(i, 7, 1600)};
    ASSERT_TRUE(disk.storage().Write(nullptr, entries, nullptr));
  }
  const size_t before = disk.Segments().size();
  ASSERT_TRUE(disk.storage().Compact(9, {}, {}));
  ASSERT_LT(disk.Segments().size(), before) << "older segments are purged";
  disk.Stop();
  ASSERT_EQ(disk.Start(), "");
  EXPECT_EQ(disk.storage().hard_state(), state);
}

TEST(LossesOfEtcd, ALeftOverOfACutIsRemovedAndNeverReused) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Save(1, 2, 1));
  disk.Kill();
  const std::string left_over = disk.options().log_directory + "/0.tmp";
  // Good records of this very log.
  disk.SetBytes(left_over, disk.files().Bytes(disk.Segments().back()));
  ASSERT_EQ(disk.Start(), "");
  EXPECT_EQ(disk.files().Kind(left_over), PathKind::kNothing);
  ASSERT_TRUE(disk.Save(3, 9, 1, 1600));
  disk.Kill();
  ASSERT_EQ(disk.Start(), "");
  EXPECT_EQ(disk.storage().LastIndex(), 9);
  EXPECT_TRUE(disk.ShowsWhatWasWritten());
}

TEST(LossesOfEtcd, ASyncThatFailedIsNeverTriedAgain) {
  TrialDisk disk;
  ASSERT_TRUE(disk.Write(1, 1, 1));
  disk.files().SetFault({.of = FileCall::kSyncData});
  ASSERT_FALSE(disk.storage().Sync());
  const uint64_t calls = disk.files().calls();
  EXPECT_FALSE(disk.storage().Sync());
  EXPECT_FALSE(disk.storage().Close());
  EXPECT_EQ(disk.files().calls(), calls) << "the disk is not even asked";
}

}  // namespace
}  // namespace harness

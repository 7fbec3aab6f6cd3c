#include "raft/durable/wal/late_snapshot.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/record.h"
#include "raft/durable/wal/record_data.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/durable/wal/segment_writer.h"
#include "raft/types.h"

namespace raft::wal {
namespace {

using ::testing::HasSubstr;

// The log of a member that has had entries 1 and 2, and then was away.
class Story {
 public:
  // Without `number` it is written as etcd does.
  explicit Story(std::optional<uint64_t> number = std::nullopt)
      : writer_(number, 0, 0) {
    writer_.AppendHead(bytes_);
    writer_.Append(RecordType::kMetadata, std::nullopt, bytes_);
    Snapshot(0, 0).Entries(1, 2, 1).State(2);
  }

  Story& Entries(Index first, Index last, Term term = 3) {
    for (Index index = first; index <= last; ++index) {
      std::string data;
      AppendEntry(
          {.term = term, .index = index, .data = Payload("x"), .type = {}},
          data);
      writer_.Append(RecordType::kEntry, data, bytes_);
    }
    last_ = last;
    return *this;
  }
  Story& State(Index commit) {
    std::string data;
    AppendState({.term = 3, .vote = 1, .commit = commit}, data);
    writer_.Append(RecordType::kState, data, bytes_);
    return *this;
  }
  Story& Snapshot(Index index, Term term = 3) {
    std::string data;
    AppendSnapshotRecord({index, term, {}}, data);
    writer_.Append(RecordType::kSnapshot, data, bytes_);
    return *this;
  }

  // Starts the next segment as etcd does, with a copy of the last state.
  Story& Cut(Index commit) {
    full_.emplace_back(name_, std::exchange(bytes_, {}));
    name_ = {name_.sequence + 1, last_ + 1};
    writer_ = SegmentWriter(writer_.number(), name_.sequence, writer_.crc());
    writer_.AppendHead(bytes_);
    writer_.Append(RecordType::kMetadata, std::nullopt, bytes_);
    return State(commit);
  }

  Result<LogReading> Read() const {
    durable::PosixFileSystem files;
    return Read(files);
  }
  Result<LogReading> Read(durable::PosixFileSystem& files) const {
    const std::string path = durable::Join(std::getenv("TEST_TMPDIR"), "log");
    std::filesystem::remove_all(path);
    std::filesystem::create_directory(path);
    for (const auto& [name, bytes] : full_) {
      std::ofstream(durable::Join(path, FileName(name))) << bytes;
    }
    std::ofstream(durable::Join(path, FileName(name_))) << bytes_;
    return ReadLog(files, path, 0);
  }
  // Empty if it is read.
  std::string Refusal() const {
    const Result<LogReading> reading = Read();
    return reading ? "" : reading.error().detail;
  }
  // The snapshot that the log starts after, and its last index.
  std::string Range() const {
    const Result<LogReading> reading = Read();
    if (!reading) return reading.error().detail;
    const Contents& contents = reading->contents;
    return std::to_string(contents.base().index) + "@" +
           std::to_string(contents.base().term) + ".." +
           std::to_string(contents.last_index());
  }
  // A reader of the first segment that has just read entry `index`.
  SegmentReader After(Index index) const {
    SegmentReader reader(bytes_, 0, 0);
    while (const auto record = reader.Next()) {
      const auto* const entry = std::get_if<Entry>(&record->content);
      if (entry != nullptr && entry->index == index) break;
    }
    return reader;
  }

 private:
  std::vector<std::pair<SegmentName, std::string>> full_;
  SegmentName name_;
  Index last_ = 0;
  SegmentWriter writer_;
  std::string bytes_;
};

TEST(LateSnapshot, IsReadAsIfItStoodBeforeItsEntries) {
  const Result<LogReading> reading =
      Story().Entries(51, 53).State(53).Snapshot(50).Entries(54, 54).Read();
  ASSERT_TRUE(reading) << reading.error().detail;
  const Contents& contents = reading->contents;
  EXPECT_EQ(contents.base(), (EntryId{3, 50}));
  EXPECT_EQ(contents.entries().size(), 4);
  EXPECT_EQ(contents.last_index(), 54);
  EXPECT_EQ(contents.state().commit, 53);
  EXPECT_EQ(contents.snapshots().size(), 2) << "that of index 0, and it once";
}

// Otherwise the time to open a log would be quadratic in its terms.
TEST(LateSnapshot, IsSoughtOncePerRunHoweverManyTermsItHas) {
  struct CountingFiles : durable::PosixFileSystem {
    Result<durable::FileHandle> Open(std::string_view path,
                                     durable::OpenMode mode) override {
      ++opens;
      return PosixFileSystem::Open(path, mode);
    }
    int opens = 0;
  };
  CountingFiles one;
  CountingFiles two;
  ASSERT_TRUE(Story().Entries(3, 6, 3).Cut(2).Read(one));
  ASSERT_TRUE(Story().Entries(3, 4, 2).Entries(5, 6, 3).Cut(2).Read(two));
  EXPECT_EQ(two.opens, one.opens);
}

TEST(LateSnapshot, NeedsNoState) {
  EXPECT_EQ(Story().Entries(51, 51).Snapshot(50).Refusal(), "");
}

TEST(LateSnapshot, ExcusesNoOtherGap) {
  const auto gap = HasSubstr("entry 51 follows entry 2");
  const Story saved = Story().Entries(51, 53).State(53);
  EXPECT_THAT(saved.Refusal(), gap);
  EXPECT_THAT(Story(saved).Snapshot(49).Refusal(), gap);
  EXPECT_THAT(Story(saved).Snapshot(51).Refusal(), gap);
  EXPECT_THAT(Story(saved).Entries(54, 54).Snapshot(50).Refusal(), gap);
  EXPECT_THAT(Story().Entries(51, 51).Entries(53, 53).Snapshot(50).Refusal(),
              gap);
  EXPECT_THAT(Story(7).Entries(51, 53).State(53).Snapshot(50).Refusal(), gap)
      << "we do not write so";
}

TEST(LateSnapshot, IsOfNoLaterTermThanItsEntries) {
  EXPECT_THAT(Story().Entries(51, 51).Snapshot(50, 4).Refusal(),
              HasSubstr("entry 51 of term 3 follows an entry of term 4"));
}

TEST(LateSnapshot, MayBeginTheNextSegment) {
  const Story cut = Story().Entries(51, 53).State(53).Cut(53);
  EXPECT_EQ(Story(cut).Snapshot(50).Range(), "50@3..53");
  EXPECT_EQ(Story(cut).Snapshot(50).Entries(54, 55).Range(), "50@3..55");
  const Result<LogReading> reading = Story(cut).Snapshot(50).Read();
  ASSERT_TRUE(reading);
  EXPECT_EQ(reading->contents.snapshots().size(), 2);
}

TEST(LateSnapshot, ExcusesNoOtherGapBeforeTheNextSegment) {
  const auto gap = HasSubstr("entry 51 follows entry 2");
  const Story cut = Story().Entries(51, 53).State(53).Cut(53);
  EXPECT_THAT(cut.Refusal(), gap);
  EXPECT_THAT(Story(cut).Snapshot(49).Refusal(), gap);
  EXPECT_THAT(Story(cut).Entries(54, 54).Snapshot(50).Refusal(), gap);
}

TEST(LateSnapshot, KeepsItsEntriesWhenAConflictingLogReachesItsIndex) {
  for (const Index old_end : {49, 50, 51, 60}) {
    SCOPED_TRACE(old_end);
    const Story saved = Story().Entries(3, old_end, 2).Entries(51, 53);
    EXPECT_EQ(Story(saved).State(50).Snapshot(50).Range(), "50@3..53");
    EXPECT_EQ(Story(saved).State(53).Snapshot(50).Range(), "50@3..53");
    EXPECT_EQ(Story(saved).State(50).Cut(50).Snapshot(50).Range(), "50@3..53");
    EXPECT_EQ(Story(saved).State(50).Snapshot(50).Entries(54, 54).Range(),
              "50@3..54");
  }
}

TEST(LateSnapshot, KeepsItsEntriesWhenTheConflictingLogHasALaterTerm) {
  EXPECT_EQ(Story()
                .Entries(3, 50, 3)
                .Entries(51, 53, 2)
                .State(50)
                .Snapshot(50, 2)
                .Range(),
            "50@2..53");
}

TEST(LateSnapshot, DoesNotReviveTheSuffixThatASnapshotReplaces) {
  const Story old = Story().Entries(3, 50, 1);
  EXPECT_EQ(Story(old).Entries(51, 53, 2).State(50).Snapshot(50).Range(),
            "50@3..50")
      << "entries of an earlier term cannot follow the snapshot";
  const Story later = Story(old).Entries(51, 53, 3);
  EXPECT_EQ(Story(later).State(2).Snapshot(50, 2).State(50).Range(), "50@2..50")
      << "etcd's order: the snapshot comes before the state that commits it";
  EXPECT_EQ(Story(later).Snapshot(50, 2).State(50).Range(), "50@2..50");
  EXPECT_EQ(Story(later).State(2).State(50).Snapshot(50, 2).Range(), "50@2..50")
      << "the entries belong to an earlier save";
}

TEST(LateSnapshot, ALocalSnapshotKeepsTheLogBeforeIt) {
  EXPECT_EQ(
      Story().Entries(3, 50, 2).Entries(51, 53).State(53).Snapshot(50, 2).Range(),
      "0@0..53");
}

TEST(LateSnapshot, IsSoughtAgainInEachSegment) {
  Story story = Story().Entries(3, 30).State(30).Cut(30);
  EXPECT_EQ(story.Entries(51, 53).State(53).Snapshot(50).Range(), "50@3..53");
}

TEST(LateSnapshot, IsReturnedOnlyForTheEntryThatFollowsIt) {
  const Story story = Story().Entries(51, 53).State(53).Snapshot(50);
  EXPECT_TRUE(LateSnapshot(51, story.After(51)));
  EXPECT_FALSE(LateSnapshot(52, story.After(52)));
}

}  // namespace
}  // namespace raft::wal

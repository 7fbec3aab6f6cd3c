#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/record.h"
#include "raft/durable/wal/record_data.h"
#include "raft/durable/wal/segment_name.h"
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
    Snapshot(0, 0).Entries(1, 2).State(2);
  }

  Story& Entries(Index first, Index last) {
    for (Index index = first; index <= last; ++index) {
      std::string data;
      AppendEntry({.term = 3, .index = index, .data = Payload("x"), .type = {}},
                  data);
      writer_.Append(RecordType::kEntry, data, bytes_);
    }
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

  Result<LogReading> Read() const {
    const std::string path = durable::Join(std::getenv("TEST_TMPDIR"), "log");
    std::filesystem::create_directory(path);
    std::ofstream(durable::Join(path, FileName({0, 0})), std::ios::binary)
        << bytes_;
    durable::PosixFileSystem files;
    return ReadLog(files, path, 0);
  }
  // Empty if it is read.
  std::string Refusal() const {
    const Result<LogReading> reading = Read();
    return reading ? "" : reading.error().detail;
  }

 private:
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

TEST(LateSnapshot, NeedsNoState) {
  EXPECT_EQ(Story().Entries(51, 51).Snapshot(50).Refusal(), "");
}

TEST(LateSnapshot, ExcusesNoOtherGap) {
  const auto gap = HasSubstr("entry 51 behind entry 2");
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
              HasSubstr("entry 51 of term 3 behind one of term 4"));
}

}  // namespace
}  // namespace raft::wal

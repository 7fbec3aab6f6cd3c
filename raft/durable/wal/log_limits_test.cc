// The size of a log's records and the number of its open files.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/read_entries.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/segment_writer.h"
#include "raft/types.h"

namespace raft::wal {
namespace {

using ::testing::HasSubstr;

class WatchedFiles : public durable::PosixFileSystem {
 public:
  WatchedFiles() : PosixFileSystem(/*syncs=*/false) {}
  Result<durable::FileHandle> Open(std::string_view path,
                                   durable::OpenMode mode) override {
    Result<durable::FileHandle> file = PosixFileSystem::Open(path, mode);
    if (file) open_max = std::max(open_max, ++open);
    return file;
  }
  void Close(durable::FileHandle file) override {
    --open;
    PosixFileSystem::Close(file);
  }
  Result<size_t> Read(durable::FileHandle file, uint64_t offset,
                      std::span<char> room) override {
    read_bytes_max = std::max(read_bytes_max, room.size());
    return PosixFileSystem::Read(file, offset, room);
  }

  size_t open = 0;
  size_t open_max = 0;
  size_t read_bytes_max = 0;
};

std::vector<Entry> OneEntry(Index index, size_t bytes) {
  return {{.term = 1,
           .index = index,
           .data = Payload(std::string(bytes, 'x')),
           .type = {}}};
}

class LogLimits : public ::testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(directory); }

  Log Create() { return Log::Create(files, directory, options, {}).value(); }
  std::string SegmentPath() const {
    return durable::Join(directory, FileName({0, 0}));
  }
  void SetSegment(const std::string& bytes) const {
    std::ofstream(SegmentPath()) << bytes;
  }
  // Writes entry 1 and an unsynced entry 2, and returns where the second is.
  EntryPlace WriteLast(size_t bytes) {
    Log log = Create();
    EXPECT_TRUE(log.Append(OneEntry(1, 10), nullptr) && log.Sync());
    EXPECT_TRUE(log.Append(OneEntry(2, bytes), nullptr));
    log.Abandon();
    return log.TakePlaces().back();
  }
  EntriesToRead Wanted(const EntryPlace& place) const {
    return {.directory = directory,
            .number = options.number,
            .low = place.index,
            .high = place.index + 1,
            .max_bytes = 1,
            .places = {place}};
  }

  WatchedFiles files;
  std::string directory = ::testing::TempDir() + "/log";
  LogOptions options = {.segment_bytes = 1 << 30,
                        .preallocate = false,
                        .number = 7,
                        .place_bytes = 0};
};

TEST(RecordLimit, LeavesRoomForTheOtherFields) {
  EXPECT_TRUE(DataFits(kRecordBytesLimit - 1000));
  EXPECT_FALSE(DataFits(kRecordBytesLimit - 1));
  EXPECT_FALSE(DataFits(kUnlimited));
}

TEST_F(LogLimits, AnEntryAsLongAsATransportFrameIsWrittenAndRead) {
  constexpr size_t kFrameBytes = 64 << 20;
  const EntryPlace place = WriteLast(kFrameBytes);
  const Entry entry = OneEntry(2, kFrameBytes).front();
  const Result<LogReading> reading = ReadLog(files, directory, 0);
  ASSERT_TRUE(reading) << reading.error().detail;
  EXPECT_TRUE(reading->contents.entries().back() == entry);
  const Result<EntryList> read = ReadEntries(files, Wanted(place));
  ASSERT_TRUE(read) << read.error().detail;
  EXPECT_TRUE(read->front() == entry);
}

TEST_F(LogLimits, ALongRecordThatACrashHasTornIsCutOff) {
  const uint64_t begin = WriteLast(11'000'000).offset;
  const std::string whole = durable::ReadFile(files, SegmentPath()).value();
  const auto expect_torn = [&](const std::string& bytes) {
    SetSegment(bytes);
    const Result<LogReading> reading = ReadLog(files, directory, 0);
    ASSERT_TRUE(reading) << reading.error().detail;
    EXPECT_TRUE(reading->torn);
    EXPECT_EQ(reading->end, begin);
  };
  for (size_t written = 1; written < 40; ++written) {
    SCOPED_TRACE(written);
    expect_torn(whole.substr(0, begin + written));
    expect_torn(whole.substr(0, begin + written) + std::string(1000, '\0'));
  }
  expect_torn(std::string(whole).replace(1024, 512, 512, '\0'));
}

// Such a length points past the end of the log, as that of a torn record does.
TEST_F(LogLimits, AHighBitInTheLastLengthIsDamageAndNotATornTail) {
  const uint64_t begin = WriteLast(100).offset;
  const std::string whole = durable::ReadFile(files, SegmentPath()).value();
  for (const size_t zeros : {size_t{0}, size_t{20} << 20}) {
    for (int bit = 24; bit < (zeros == 0 ? 56 : 26); ++bit) {
      std::string bytes = whole + std::string(zeros, '\0');
      bytes[begin + (bit / 8)] = static_cast<char>(1 << (bit % 8));
      SetSegment(bytes);
      const Result<LogReading> reading = ReadLog(files, directory, 0);
      ASSERT_FALSE(reading) << bit;
      EXPECT_THAT(reading.error().detail,
                  HasSubstr("this is not a torn write"));
    }
  }
}

TEST_F(LogLimits, ADamagedLengthAllocatesNoMoreThanTheFileHolds) {
  const EntryPlace place = WriteLast(100);
  std::string bytes = durable::ReadFile(files, SegmentPath()).value();
  bytes[place.offset + 3] = 0x40;
  SetSegment(bytes);
  const Result<EntryList> read = ReadEntries(files, Wanted(place));
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, ErrorCode::kBadBytes);
  EXPECT_LE(files.read_bytes_max, bytes.size());
}

TEST_F(LogLimits, OpenFilesAreBoundedWhileRunningAndAtARestart) {
  options.segment_bytes = 1;
  Log log = Create();
  for (Index i = 1; i <= 300; ++i) {
    ASSERT_TRUE(log.Append(OneEntry(i, 1), nullptr));
  }
  ASSERT_TRUE(log.Close());
  Result<OpenedLog> opened = Log::Open(files, directory, options, 0);
  ASSERT_TRUE(opened) << opened.error().detail;
  EXPECT_EQ(opened->log.segments().size(), 301);
  EXPECT_EQ(opened->contents.last_index(), 300);
  // One of them is the file `synced`.
  EXPECT_LE(files.open_max, options.open_segments_max + 2);
  ASSERT_TRUE(opened->log.Compact(100));
  EXPECT_EQ(files.open, options.open_segments_max + 1);
  ASSERT_TRUE(opened->log.Compact(299));
  EXPECT_EQ(files.open, 4);
  ASSERT_TRUE(opened->log.Append(OneEntry(301, 1), nullptr));
  ASSERT_TRUE(opened->log.Close());
  EXPECT_EQ(files.open, 0);
  EXPECT_EQ(ReadLog(files, directory, 299).value().contents.last_index(), 301);
}

TEST_F(LogLimits, TheLogStaysLockedWhenOldSegmentsAreClosed) {
  options.segment_bytes = 1;
  options.open_segments_max = 2;
  Log log = Create();
  for (Index i = 1; i <= 5; ++i) {
    ASSERT_TRUE(log.Append(OneEntry(i, 1), nullptr));
    const Result<OpenedLog> second = Log::Open(files, directory, options, 0);
    ASSERT_FALSE(second);
    EXPECT_THAT(second.error().detail, HasSubstr("is locked"));
  }
}

}  // namespace
}  // namespace raft::wal

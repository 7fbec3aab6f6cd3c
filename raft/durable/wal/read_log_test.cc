#include "raft/durable/wal/read_log.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/durable/wal/tail_file.h"
#include "raft/types.h"

namespace raft::wal {
namespace {

class MissingSegment : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::remove_all(path_);
    LogOptions options;
    options.segment_bytes = 1000;
    Log log = Log::Create(files_, path_, options, {}).value();
    for (Index index = 1; index <= 5; ++index) {
      const Entry entry = {
          .term = 1, .index = index, .data = Payload(std::string(1000, 'x'))};
      ASSERT_TRUE(log.Append({&entry, 1}, nullptr));
      ASSERT_TRUE(log.Sync());
    }
    for (const SegmentName& name : log.segments()) {
      names_.push_back(FileName(name));
    }
    ASSERT_TRUE(log.Close());
  }

  std::string DamagedFileWithout(size_t segment) {
    EXPECT_TRUE(files_.Remove(durable::Join(path_, names_.at(segment))));
    return InspectLog(files_, path_, 0)
        .value()
        .damage.value_or(LogDamage())
        .file;
  }

  const std::string path_ = durable::Join(testing::TempDir(), "gaps");
  durable::PosixFileSystem files_;
  std::vector<std::string> names_;
};

TEST_F(MissingSegment, AGapIsReportedAtTheSegmentBeforeIt) {
  EXPECT_EQ(DamagedFileWithout(3), names_.at(2));
}

TEST_F(MissingSegment, ALostStartIsReportedAtTheFirstSegmentLeft) {
  EXPECT_EQ(DamagedFileWithout(0), names_.at(1));
}

TEST_F(MissingSegment, AnUnreadableTailFileIsAnError) {
  struct Files : durable::PosixFileSystem {
    Result<durable::FileHandle> Open(std::string_view path,
                                     durable::OpenMode mode) override {
      if (path.ends_with(kTailFile)) return Fail(ErrorCode::kIo, "I/O error");
      return PosixFileSystem::Open(path, mode);
    }
  } files;
  const Result<LogReading> reading = ReadLog(files, path_, 0);
  ASSERT_FALSE(reading);
  EXPECT_EQ(reading.error().code, ErrorCode::kIo);
}

TEST_F(MissingSegment, ALastSegmentThatEndsInItsHeaderIsDamaged) {
  const std::string last = durable::Join(path_, names_.back());
  const std::string bytes = durable::ReadFile(files_, last).value();
  SegmentReader reader(bytes, names_.size() - 1, std::nullopt);
  while (reader.records() < 2) ASSERT_TRUE(reader.Next());
  std::filesystem::resize_file(last, reader.position());
  const Result<LogReading> reading = ReadLog(files_, path_, 0);
  ASSERT_FALSE(reading);
  EXPECT_TRUE(reading.error().Text().contains("header is incomplete"));
}

TEST(LogRunTest, EntriesContinueASnapshotOfTheirOwnTerm) {
  const std::string path = durable::Join(testing::TempDir(), "run");
  std::filesystem::remove_all(path);
  durable::PosixFileSystem files;
  Log log = Log::Create(files, path, LogOptions(), {}).value();
  ASSERT_TRUE(log.AppendSnapshot({.index = 5, .term = 2}));
  const Entry entry = {.term = 2, .index = 6, .data = Payload("data")};
  ASSERT_TRUE(log.Append({&entry, 1}, nullptr));
  ASSERT_TRUE(log.Close());

  std::vector<LogRun> runs;
  ASSERT_TRUE(ForEachRun(files, path, {},
                         [&](LogRun run) { runs.push_back(std::move(run)); }));
  ASSERT_EQ(runs.size(), 1);
  EXPECT_TRUE(runs[0].Continues({.term = 2, .index = 5}));
  EXPECT_FALSE(runs[0].Continues({.term = 1, .index = 5}));
}

}  // namespace
}  // namespace raft::wal

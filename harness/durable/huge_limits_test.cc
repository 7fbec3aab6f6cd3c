// The 2 GiB limits of log, snapshot and wire format, each from both sides
// (docs/size-limits.md). Needs 12 GiB of memory and 3 GiB of disk.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/types.h"
#include "raft/wire/codec.h"
#include "raft/wire/encoded_size.h"

namespace raft {
namespace {

using ::testing::HasSubstr;

constexpr uint64_t kProtobufBytesMax = 2'147'483'647;
// The longest entry data that a log accepts, whatever its term and index are.
constexpr uint64_t kEntryDataBytesMax = 2'147'483'558;

Payload DataOf(uint64_t bytes) { return Payload(std::string(bytes, 'x')); }

bool IsDataOf(const Payload& data, uint64_t bytes) {
  return data.size() == bytes &&
         data.view().find_first_not_of('x') == std::string::npos;
}

std::vector<Entry> OneEntry(uint64_t bytes) {
  return {{.term = 1, .index = 1, .data = DataOf(bytes), .type = {}}};
}

class HugeLimits : public ::testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directory(directory); }
  void TearDown() override { std::filesystem::remove_all(directory); }

  durable::PosixFileSystem files{/*syncs=*/false};
  std::string directory = ::testing::TempDir() + "/huge";
};

TEST_F(HugeLimits, TheLogRefusesOneByteMoreAndThenTakesTheLongestEntry) {
  {
    wal::Log log = wal::Log::Create(files, directory, {}, {}).value();
    const Result<void> refused =
        log.Append(OneEntry(kEntryDataBytesMax + 1), nullptr);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, ErrorCode::kBadBytes);
    ASSERT_TRUE(log.Append(OneEntry(kEntryDataBytesMax), nullptr));
    ASSERT_TRUE(log.Close());
  }
  const Result<wal::LogReading> reading = wal::ReadLog(files, directory, 0);
  ASSERT_TRUE(reading) << reading.error().detail;
  EXPECT_TRUE(
      IsDataOf(reading->contents.entries().at(0).data, kEntryDataBytesMax));
}

TEST_F(HugeLimits, AFrameIsWrittenAndReadUpToTheLimit) {
  constexpr uint64_t kLongest = wal::kRecordBytesLimit - wal::kFrameUnit;
  std::string frame;
  frame.reserve(wal::kRecordBytesLimit + wal::kFrameUnit);
  frame.resize(wal::kFrameUnit + kLongest, 'x');
  wal::FinishFrame(0, frame);
  EXPECT_EQ(wal::ReadFrame(frame, 0).record.size(), kLongest);
  frame += 'x';
  EXPECT_THROW(wal::FinishFrame(0, frame), Panic);
  frame.append(7, '\0');
  ++frame[0];
  frame[7] = '\x87';  // 7 bytes of padding.
  EXPECT_EQ(wal::ReadFrame(frame, 0).state, wal::FrameState::kBadWord);
}

TEST_F(HugeLimits, NoLogIsCreatedWithMetadataOrAnEntryOverTheLimit) {
  const std::string path = directory + "/log";
  EXPECT_EQ(wal::Log::Create(files, path, {},
                             {.metadata = std::string(kProtobufBytesMax, 'x')})
                .error()
                .detail,
            "the metadata is too long for a log record");
  EXPECT_EQ(wal::Log::Create(files, path, {},
                             {.entries = OneEntry(kEntryDataBytesMax + 1)})
                .error()
                .detail,
            "entry 1 is too long for the log");
  EXPECT_TRUE(std::filesystem::is_empty(directory));
}

// A snapshot whose encoding in a file has `bytes`.
Snapshot SnapshotOf(uint64_t bytes) {
  Snapshot snapshot = {.data = {}, .conf_state = {}, .index = 5, .term = 2};
  snapshot.conf_state.voters = {1, 2, 3};
  snapshot.data =
      DataOf(bytes - (durable::EncodedSnapshotBytes(snapshot, bytes) - bytes));
  return snapshot;
}

TEST_F(HugeLimits, TheLongestSnapshotIsSavedAndLoaded) {
  const Snapshot snapshot = SnapshotOf(kProtobufBytesMax);
  ASSERT_TRUE(durable::SaveSnapshot(files, directory, snapshot));
  const Result<SnapshotPtr> loaded =
      durable::LoadSnapshot(files, directory, {2, 5});
  ASSERT_TRUE(loaded) << loaded.error().detail;
  EXPECT_TRUE(**loaded == snapshot);
}

TEST_F(HugeLimits, ASnapshotOfOneByteMoreIsNotSavedButLoaded) {
  const Snapshot snapshot = SnapshotOf(kProtobufBytesMax + 1);
  const Result<void> saved = durable::SaveSnapshot(files, directory, snapshot);
  ASSERT_FALSE(saved);
  EXPECT_THAT(saved.error().detail, HasSubstr("its 2147483648 bytes exceed"));
  EXPECT_TRUE(std::filesystem::is_empty(directory));

  durable::DataSum sum;
  sum.Add(snapshot.data.view());
  const durable::SnapshotFrame frame = durable::FrameOf(snapshot, sum);
  std::ofstream(durable::Join(directory, durable::SnapshotFileName({2, 5})))
      << frame.before << snapshot.data.view() << frame.behind;
  const Result<SnapshotPtr> loaded =
      durable::LoadSnapshot(files, directory, {2, 5});
  ASSERT_TRUE(loaded) << loaded.error().detail;
  EXPECT_TRUE(**loaded == snapshot);
}

TEST_F(HugeLimits, AMessageIsEncodedAndDecodedUpToTheLimit) {
  Message message;
  // Two tags and two lengths of 5 bytes surround the data.
  message.entries.push_back({.data = DataOf(kProtobufBytesMax - 12)});
  ASSERT_EQ(wire::EncodedSize(message), kProtobufBytesMax);
  std::string bytes = wire::Encode(message);
  EXPECT_TRUE(wire::DecodeMessage(bytes) == message);

  message.entries.clear();
  message.entries.push_back({.data = DataOf(kProtobufBytesMax - 11)});
  EXPECT_THROW(wire::Encode(message), Panic);
  // The same message by hand: one more byte, and both lengths one higher.
  bytes += 'x';
  ++bytes[1];
  ++bytes[7];
  const Result<Message> decoded = wire::DecodeMessage(bytes);
  ASSERT_FALSE(decoded);
  EXPECT_THAT(decoded.error().detail, HasSubstr("too many bytes"));
}

}  // namespace
}  // namespace raft

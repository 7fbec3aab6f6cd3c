#include "raft/durable/snapshots/snapshot_reader.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/types.h"

namespace raft::durable {
namespace {

class SnapshotReaderTest : public testing::Test {
 protected:
  static Snapshot SnapshotOf(size_t bytes) {
    std::string data;
    for (size_t i = 0; i < bytes; ++i) data += static_cast<char>(i * 7);
    return {Payload(data), {.voters = {1, 2}, .learners = {3}}, 300, 4};
  }

  // Writes `bytes` as the file of entry 300, and reads it in pieces of 7 bytes.
  Result<Snapshot> Read(const std::string& bytes, EntryId end = {4, 300}) {
    const std::string path = Join(testing::TempDir(), SnapshotFileName(end));
    EXPECT_TRUE(ReplaceFile(files_, path, bytes));
    const auto reader =
        OpenVerifiedSnapshot(files_, testing::TempDir(), end, 7);
    EXPECT_TRUE(files_.Remove(path));
    if (!reader) return std::unexpected(reader.error());
    std::string data;
    for (std::string_view piece;
         !(piece = (*reader)->Next().value()).empty();) {
      EXPECT_LE(piece.size(), 7U);
      data += piece;
    }
    EXPECT_EQ((*reader)->data_bytes(), data.size());
    EXPECT_EQ((*reader)->ReadRaw(0, (*reader)->file_bytes()), bytes);
    Snapshot snapshot = (*reader)->head();
    snapshot.data = Payload(data);
    return snapshot;
  }

  PosixFileSystem files_{/*syncs=*/false};
};

TEST_F(SnapshotReaderTest, ReadsWhatWasEncodedAlsoFromARemovedFile) {
  for (const size_t bytes : {0, 1, 7, 8, 100, 127, 128, 20'000}) {
    const Snapshot snapshot = SnapshotOf(bytes);
    EXPECT_EQ(Read(EncodeSnapshotFile(snapshot)), snapshot) << bytes;
  }
}

TEST_F(SnapshotReaderTest, DetectsEveryFlippedBitAndEveryWrongLength) {
  const auto is_damaged = [&](const std::string& bytes) {
    const Result<Snapshot> read = Read(bytes);
    return !read && read.error().code == ErrorCode::kBadBytes;
  };
  for (const size_t size : {0, 20}) {
    const std::string intact = EncodeSnapshotFile(SnapshotOf(size));
    EXPECT_TRUE(is_damaged(intact + '\0'));
    for (size_t at = 0; at < intact.size(); ++at) {
      EXPECT_TRUE(is_damaged(intact.substr(0, at))) << at;
      for (int bit = 0; bit < 8; ++bit) {
        std::string bytes = intact;
        bytes[at] = static_cast<char>(bytes[at] ^ (1 << bit));
        EXPECT_TRUE(is_damaged(bytes)) << at << ", bit " << bit;
      }
    }
  }
}

TEST_F(SnapshotReaderTest, RejectsAFileWithAnotherSnapshotsName) {
  EXPECT_FALSE(Read(EncodeSnapshotFile(SnapshotOf(9)), {4, 301}));
}

}  // namespace
}  // namespace raft::durable

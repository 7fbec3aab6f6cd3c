// SnapshotReader: reads a snapshot file of any size with bounded memory.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/types.h"

namespace raft::durable {

// Holds the file open, so it can be read after it was renamed or removed. The
// file system outlives the reader. Single-threaded. An error is kIo, or
// kBadBytes for a damaged file; both name the file.
class SnapshotReader {
 public:
  // Reads all but the data, and does not verify the checksum. Next returns
  // pieces of at most `piece_bytes`, which is at least 1.
  static Result<std::unique_ptr<SnapshotReader>> Open(
      FileSystem& files, std::string_view path,
      uint64_t piece_bytes = kUsualWriteBytes);
  ~SnapshotReader() { files_.Close(file_); }
  SnapshotReader(const SnapshotReader&) = delete;
  SnapshotReader& operator=(const SnapshotReader&) = delete;

  // The snapshot without its data.
  const Snapshot& head() const { return head_; }
  uint64_t data_bytes() const { return data_end_ - data_begin_; }
  uint64_t file_bytes() const { return file_bytes_; }
  // The CRC-32C that the file states for its contents.
  uint32_t checksum() const { return checksum_; }

  // Returns the next piece of the data, valid until the next call; empty at the
  // end. The last piece is returned only if the checksum matches.
  Result<std::string_view> Next();
  // Hands the remaining pieces to `put`. Next then starts over.
  Result<void> ReadAll(const Put& put);
  // The same, only to verify the checksum.
  Result<void> Verify() {
    return ReadAll([](std::string_view) {});
  }
  // Returns `bytes` of the file from `offset` on, unverified.
  Result<std::string> ReadRaw(uint64_t offset, uint64_t bytes);

 private:
  SnapshotReader(FileSystem& files, FileHandle file, std::string_view path,
                 uint64_t piece_bytes)
      : files_(files), file_(file), path_(path), piece_bytes_(piece_bytes) {}
  Result<void> ReadHeader();
  Result<void> ReadMetadata();
  Result<void> ReadInto(uint64_t offset, uint64_t bytes, std::string& buffer);
  std::unexpected<Error> Damaged(std::string_view why) const;

  FileSystem& files_;
  const FileHandle file_;
  const std::string path_;
  const uint64_t piece_bytes_;
  Snapshot head_;
  uint64_t file_bytes_ = 0;
  uint64_t data_begin_ = 0;
  uint64_t data_end_ = 0;
  uint32_t checksum_ = 0;
  uint32_t crc_before_data_ = 0;
  std::string metadata_;  // The bytes after the data.
  uint64_t offset_ = 0;   // Of the next piece.
  uint32_t crc_ = 0;      // Up to `offset_`.
  std::string piece_;
};

// Opens and verifies the snapshot in `directory` that ends at `end`.
Result<std::unique_ptr<SnapshotReader>> OpenVerifiedSnapshot(
    FileSystem& files, std::string_view directory, EntryId end,
    uint64_t piece_bytes = kUsualWriteBytes);

}  // namespace raft::durable

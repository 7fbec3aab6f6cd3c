#include "raft/durable/snapshots/snapshot_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/crc32c.h"
#include "raft/durable/file_system/in_order.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/canonical_reader.h"
#include "raft/wire/codec.h"
#include "raft/wire/wire_format.h"

namespace raft::durable {
namespace {

// Three tags, each with a varint.
constexpr uint64_t kHeaderBytesMax = 33;
constexpr std::string_view kNotASnapshot = "not a snapshot file, or truncated";

// The size of a tag and the varint after it.
uint64_t FieldHeadBytes(uint64_t value) { return 1 + wire::VarintSize(value); }

}  // namespace

Result<std::unique_ptr<SnapshotReader>> SnapshotReader::Open(
    FileSystem& files, std::string_view path, uint64_t piece_bytes) {
  RAFT_CHECK(piece_bytes > 0, "cannot read {} in pieces of 0 bytes", path);
  const Result<FileHandle> file = files.Open(path, OpenMode::kRead);
  if (!file) return std::unexpected(file.error());
  std::unique_ptr<SnapshotReader> reader(
      new SnapshotReader(files, *file, path, piece_bytes));
  const Result<void> read = InOrder([&] { return reader->ReadHeader(); },
                                    [&] { return reader->ReadMetadata(); });
  if (!read) return std::unexpected(read.error());
  return reader;
}

// The layout is: checksum, length of the rest, the data's length and bytes if
// there is any data, and the metadata.
Result<void> SnapshotReader::ReadHeader() {
  const Result<uint64_t> size = files_.Size(file_);
  if (!size) return std::unexpected(size.error());
  file_bytes_ = *size;
  const Result<std::string> header =
      ReadRaw(0, std::min(file_bytes_, kHeaderBytesMax));
  if (!header) return std::unexpected(header.error());
  wal::CanonicalReader fields(*header);
  checksum_ = fields.Varint32Field(wire::VarintTag(1));
  const uint64_t summed = fields.VarintField(wire::BytesTag(2));
  const uint64_t begin = FieldHeadBytes(checksum_) + FieldHeadBytes(summed);
  if (summed == 0 || begin > file_bytes_ || summed != file_bytes_ - begin) {
    return Damaged(kNotASnapshot);
  }
  data_begin_ = data_end_ = begin;
  if (fields.NextIs(wire::BytesTag(1))) {
    const uint64_t bytes = fields.Varint();
    data_begin_ += FieldHeadBytes(bytes);
    if (data_begin_ > file_bytes_ || bytes > file_bytes_ - data_begin_) {
      return Damaged(kNotASnapshot);
    }
    data_end_ = data_begin_ + bytes;
  }
  crc_ = crc_before_data_ = ExtendCrc32c(
      0, std::string_view(*header).substr(begin, data_begin_ - begin));
  offset_ = data_begin_;
  return {};
}

// The metadata's own length is checked first: a damaged length of the data must
// not make the reader allocate the rest of the file.
Result<void> SnapshotReader::ReadMetadata() {
  const uint64_t bytes = file_bytes_ - data_end_;
  const Result<std::string> start =
      ReadRaw(data_end_, std::min(bytes, kHeaderBytesMax));
  if (!start) return std::unexpected(start.error());
  const uint64_t stated =
      wal::CanonicalReader(*start).VarintField(wire::BytesTag(2));
  if (bytes > kSnapshotBytesMax || FieldHeadBytes(stated) + stated != bytes) {
    return Damaged(kNotASnapshot);
  }
  if (auto read = ReadInto(data_end_, bytes, metadata_); !read) return read;
  Result<Snapshot> head = wire::DecodeSnapshot(metadata_);
  if (!head) return Damaged(head.error().Text());
  if (head->index == 0) return Damaged("it has no index");
  head_ = *std::move(head);
  return {};
}

Result<std::string_view> SnapshotReader::Next() {
  const uint64_t bytes = std::min(piece_bytes_, data_end_ - offset_);
  const Result<void> read = ReadInto(offset_, bytes, piece_);
  if (!read) return std::unexpected(read.error());
  offset_ += bytes;
  crc_ = ExtendCrc32c(crc_, piece_);
  if (offset_ == data_end_ && ExtendCrc32c(crc_, metadata_) != checksum_) {
    return Damaged("snapshot checksum mismatch");
  }
  return piece_;
}

Result<void> SnapshotReader::ReadAll(const Put& put) {
  Result<std::string_view> piece = Next();
  for (; piece && !piece->empty(); piece = Next()) put(*piece);
  offset_ = data_begin_;
  crc_ = crc_before_data_;
  if (!piece) return std::unexpected(piece.error());
  return {};
}

Result<std::string> SnapshotReader::ReadRaw(uint64_t offset, uint64_t bytes) {
  std::string buffer;
  const Result<void> read = ReadInto(offset, bytes, buffer);
  if (!read) return std::unexpected(read.error());
  return buffer;
}

Result<void> SnapshotReader::ReadInto(uint64_t offset, uint64_t bytes,
                                      std::string& buffer) {
  buffer.resize(bytes);
  if (bytes == 0) return {};
  const Result<size_t> count = files_.Read(file_, offset, buffer);
  if (!count) return std::unexpected(count.error());
  if (*count != bytes) return Damaged("it was truncated while it was read");
  return {};
}

std::unexpected<Error> SnapshotReader::Damaged(std::string_view why) const {
  return Fail(ErrorCode::kBadBytes,
              fmt::format("{} is damaged: {}", path_, why));
}

Result<std::unique_ptr<SnapshotReader>> OpenVerifiedSnapshot(
    FileSystem& files, std::string_view directory, EntryId end,
    uint64_t piece_bytes) {
  const std::string path = Join(directory, SnapshotFileName(end));
  auto reader = SnapshotReader::Open(files, path, piece_bytes);
  if (!reader) return reader;
  const Result<void> verified = (*reader)->Verify();
  if (!verified) return std::unexpected(verified.error());
  const Snapshot& head = (*reader)->head();
  if (head.index == end.index && head.term == end.term) return reader;
  return Fail(ErrorCode::kBadBytes,
              fmt::format("{} is damaged: its index {} and term {} do not "
                          "match its file name",
                          path, head.index, head.term));
}

}  // namespace raft::durable

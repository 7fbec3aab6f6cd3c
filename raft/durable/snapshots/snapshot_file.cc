#include "raft/durable/snapshots/snapshot_file.h"

#include <fmt/format.h>

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/crc32c.h"
#include "raft/durable/wal/canonical_reader.h"
#include "raft/durable/wal/record_data.h"
#include "raft/wire/codec.h"
#include "raft/wire/wire_format.h"

namespace raft::durable {
namespace {

void AppendNumber(int field, uint64_t value, std::string& out) {
  char bytes[11];
  wire::Writer writer(bytes);
  writer.ElementField(wire::VarintTag(field), value);
  out.append(bytes, static_cast<size_t>(writer.at() - bytes));
}

// The tag and the size of bytes that follow.
void AppendHead(int field, size_t size, std::string& out) {
  char head[11];
  wire::Writer writer(head);
  writer.NestedField(wire::BytesTag(field), size);
  out.append(head, static_cast<size_t>(writer.at() - head));
}

void AppendBytes(int field, std::string_view bytes, std::string& out) {
  AppendHead(field, bytes.size(), out);
  out += bytes;
}

std::string EncodeMetadata(const Snapshot& snapshot) {
  std::string conf_state;
  wal::AppendConfState(snapshot.conf_state, conf_state);
  std::string metadata;
  AppendBytes(1, conf_state, metadata);
  AppendNumber(2, snapshot.index, metadata);
  AppendNumber(3, snapshot.term, metadata);
  return metadata;
}

// As wire::TakeSnapshot, past protobuf's limit.
Result<Snapshot> TakeLargeSnapshot(ByteString&& memory,
                                   std::string_view bytes) {
  wal::CanonicalReader reader(bytes);
  if (!reader.NextIs(wire::BytesTag(1))) {
    return Fail(ErrorCode::kBadBytes, "not a snapshot file");
  }
  const std::string_view data = reader.Bytes();
  if (data.size() > std::numeric_limits<uint32_t>::max()) {
    return Fail(ErrorCode::kIo,
                fmt::format("its {} bytes of data can only be read in pieces",
                            data.size()));
  }
  Result<Snapshot> snapshot =
      wire::DecodeSnapshot(bytes.substr(wire::BytesFieldSize(data.size())));
  if (snapshot) snapshot->data = PayloadOf(std::move(memory), data);
  return snapshot;
}

}  // namespace

uint64_t EncodedSnapshotBytes(const Snapshot& head, uint64_t data_bytes) {
  return wire::BytesFieldSize(data_bytes) +
         wire::NestedFieldSize(EncodeMetadata(head).size());
}

std::string SnapshotFileName(EntryId end) {
  RAFT_CHECK(end.index != 0, "a snapshot of term {} has index 0", end.term);
  return fmt::format("{:016x}-{:016x}.snap", end.term, end.index);
}

std::optional<EntryId> ParseSnapshotFileName(std::string_view file_name) {
  constexpr size_t kDigits = 16;
  if (file_name.size() != 2 * kDigits + 6) return std::nullopt;
  EntryId end;
  const char* const begin = file_name.data();
  std::from_chars(begin, begin + kDigits, end.term, 16);
  std::from_chars(begin + kDigits + 1, begin + 2 * kDigits + 1, end.index, 16);
  // A snapshot of index 0 does not exist.
  if (end.index == 0 || SnapshotFileName(end) != file_name) {
    return std::nullopt;
  }
  return end;
}

void DataSum::Add(std::string_view piece) {
  crc = ExtendCrc32c(crc, piece);
  size += piece.size();
}

SnapshotFrame FrameOf(const Snapshot& head, const DataSum& data) {
  SnapshotFrame frame;
  AppendBytes(2, EncodeMetadata(head), frame.behind);
  std::string begin;  // Of the snapshot, of which the checksum is.
  if (data.size > 0) AppendHead(1, data.size, begin);
  const uint32_t crc =
      JoinCrc32c(ExtendCrc32c(0, begin), data.crc, data.size);
  AppendNumber(1, ExtendCrc32c(crc, frame.behind), frame.before);
  AppendHead(2, begin.size() + data.size + frame.behind.size(), frame.before);
  frame.before += begin;
  return frame;
}

std::string EncodeSnapshotFile(const Snapshot& snapshot) {
  const std::string_view data = snapshot.data.view();
  DataSum sum;
  sum.Add(data);
  const SnapshotFrame frame = FrameOf(snapshot, sum);
  std::string bytes = frame.before;
  bytes += data;
  bytes += frame.behind;
  return bytes;
}

Result<Snapshot> DecodeSnapshotFile(ByteString&& bytes, EntryId end) {
  wal::CanonicalReader reader(bytes);
  const uint32_t crc = reader.Varint32Field(wire::VarintTag(1));
  std::string_view data;
  if (reader.NextIs(wire::BytesTag(2))) data = reader.Bytes();
  if (!reader.Finished() || data.empty()) {
    return Fail(ErrorCode::kBadBytes, "not a snapshot file");
  }
  if (ExtendCrc32c(0, data) != crc) {
    return Fail(ErrorCode::kBadBytes, "snapshot checksum mismatch");
  }
  Result<Snapshot> snapshot = data.size() > kSnapshotBytesMax
                                  ? TakeLargeSnapshot(std::move(bytes), data)
                                  : wire::TakeSnapshot(std::move(bytes), data);
  if (snapshot && (snapshot->index != end.index || snapshot->term != end.term)) {
    return Fail(
        ErrorCode::kBadBytes,
        fmt::format("its index {} and term {} do not match its file name",
                    snapshot->index, snapshot->term));
  }
  return snapshot;
}

}  // namespace raft::durable

#include "raft/durable/wal/segment_reader.h"

#include <algorithm>
#include <utility>

#include "raft/base/check.h"
#include "raft/durable/crc32c.h"
#include "raft/durable/wal/frame.h"

namespace raft::wal {
namespace {

const char* WhyNot(FrameState state) {
  switch (state) {
    case FrameState::kWhole:
    case FrameState::kNothing:
      return "";
    case FrameState::kZeros:
      return "data follows a zero record length";
    case FrameState::kCutWord:
      return "the file ends inside a record length";
    case FrameState::kBadWord:
      return "invalid record length";
    case FrameState::kCutRecord:
      return "the file ends inside the record";
    case FrameState::kBadPadding:
      return "nonzero padding";
  }
  return "";
}

template <typename T>
bool Take(std::optional<T> value, Content& content) {
  if (!value) return false;
  content = std::move(*value);
  return true;
}

// Reads what the data of `record` say; false if they are not of its type.
bool ParseContent(const Record& record, Content& content) {
  const std::string_view data = record.data.value_or("");
  switch (record.type) {
    case RecordType::kMetadata:
    case RecordType::kCrc:
      return true;
    case RecordType::kEntry:
      return Take(ParseEntry(data), content);
    case RecordType::kState:
      return Take(ParseState(data), content);
    case RecordType::kSnapshot:
      return Take(ParseSnapshotRecord(data), content);
  }
  return false;
}

// True if a record of this type may be the one after so many others.
bool MayBeHere(RecordType type, uint64_t records) {
  if (type == RecordType::kCrc) return records == 0;
  if (type == RecordType::kMetadata) return records == 1;
  return records > 1;
}

}  // namespace

// Sets the checksum to that after `record` if it is the one that it has.
bool SegmentReader::Chains(const Record& record) {
  uint32_t expected = crc_.value_or(record.crc);
  if (record.type != RecordType::kCrc) {
    expected = durable::ExtendCrc32c(expected, record.data.value_or(""));
  }
  if (expected != record.crc) return false;
  crc_ = expected;
  return true;
}

std::string SegmentReader::Judge(const Record& record, Content& content) {
  if (!MayBeHere(record.type, records_)) {
    return "unexpected record type";
  }
  if (record.mark && !number_) return "a sync mark in a log without an id";
  const Place place = {number_.value_or(0), sequence_, position_};
  if (record.mark && !HasGoodCheck(record, place)) {
    return "a sync mark from another position or log";
  }
  if (!ParseContent(record, content)) {
    return "the data does not match the record type";
  }
  if (!Chains(record)) return "record checksum mismatch";
  return "";
}

std::optional<SegmentRecord> SegmentReader::Next() {
  if (!why_.empty()) return std::nullopt;
  RAFT_CHECK(position_ >= file_begin_,
             "offset {} is before the buffer, which starts at {}", position_,
             file_begin_);
  const Frame frame = ReadFrame(file_, position_ - file_begin_);
  if (frame.state != FrameState::kWhole) {
    const bool may_end = frame.state == FrameState::kZeros ||
                         frame.state == FrameState::kCutWord;
    const bool ends = may_end && AllZeros(file_.substr(position_ - file_begin_));
    if (!ends) why_ = WhyNot(frame.state);
    return std::nullopt;
  }
  SegmentRecord read;
  read.crc_before = crc_.value_or(0);
  const std::optional<Record> record = ParseRecord(frame.record);
  why_ = record ? Judge(*record, read.content) : "malformed record";
  if (!why_.empty()) return std::nullopt;
  read.begin = position_;
  read.end = position_ += frame.length.total();
  RAFT_CHECK(read.end - file_begin_ <= file_.size(),
             "a record ends at offset {}, past the end of the file at {}",
             read.end, file_begin_ + file_.size());
  read.record = *record;
  if (records_++ == 0) number_ = record->number;
  last_type_ = record->type;
  last_mark_ = record->mark;
  if (record->mark) {
    synced_to_ = std::max(synced_to_, record->mark->synced_to);
  }
  return read;
}

}  // namespace raft::wal

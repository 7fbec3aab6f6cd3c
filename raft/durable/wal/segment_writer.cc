#include "raft/durable/wal/segment_writer.h"

#include "raft/base/check.h"
#include "raft/durable/crc32c.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/mark.h"

namespace raft::wal {

void SegmentWriter::AppendHead(std::string& out) {
  RAFT_CHECK(end_ == 0, "segment header at offset {}, expected 0", end_);
  AppendFrameOf(
      {.type = RecordType::kCrc, .crc = crc_, .data = {}, .number = number_},
      out);
}

void SegmentWriter::Append(RecordType type,
                           std::optional<std::string_view> data,
                           std::string& out) {
  RAFT_CHECK(end_ != 0, "record written before the segment header");
  RAFT_CHECK(synced_to_ <= end_, "a segment of {} bytes is synced up to {}",
             end_, synced_to_);
  crc_ = durable::ExtendCrc32c(crc_, data.value_or(""));
  Record record = {.type = type, .crc = crc_, .data = data};
  if (number_) {
    const Place place = {*number_, sequence_, end_};
    record.mark = Mark{.check = CheckOf(place, synced_to_, type, crc_),
                       .synced_to = synced_to_};
  }
  AppendFrameOf(record, out);
}

void SegmentWriter::AppendFrameOf(const Record& record, std::string& out) {
  RAFT_CHECK(end_ % kFrameUnit == 0, "unaligned frame at offset {}", end_);
  const size_t begin = out.size();
  out.append(kFrameUnit, '\0');
  AppendRecord(record, out);
  FinishFrame(begin, out);
  end_ += out.size() - begin;
}

bool DataFits(uint64_t bytes) {
  return bytes < kRecordBytesLimit &&
         LengthOfFrame(bytes + kRecordFieldsMax).has_value();
}

}  // namespace raft::wal

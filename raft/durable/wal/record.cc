#include "raft/durable/wal/record.h"

#include <cstddef>
#include <cstring>

#include "raft/base/check.h"
#include "raft/durable/wal/canonical_reader.h"
#include "raft/wire/wire_format.h"

namespace raft::wal {
namespace {

constexpr uint8_t kTypeTag = wire::VarintTag(1);
constexpr uint8_t kCrcTag = wire::VarintTag(2);
constexpr uint8_t kDataTag = wire::BytesTag(3);
constexpr uint8_t kNumberTag = 13 << 3 | 1;
constexpr uint8_t kCheckTag = 14 << 3 | 5;
constexpr uint8_t kMarkTag = wire::VarintTag(15);

// Returns where the field ends.
template <typename T>
char* WriteFixed(uint8_t tag, T value, char* at) {
  *at++ = static_cast<char>(tag);
  std::memcpy(at, &value, sizeof value);
  return at + sizeof value;
}

// True if a record of this type may have the fields that it has.
bool FieldsFit(const Record& record) {
  if (record.type != RecordType::kCrc) return !record.number;
  return !record.data && !record.mark;
}

}  // namespace

uint64_t RecordSize(const Record& record) {
  uint64_t size = 1 + wire::VarintSize(static_cast<uint64_t>(record.type));
  size += 1 + wire::VarintSize(record.crc);
  if (record.data) size += wire::NestedFieldSize(record.data->size());
  if (record.number) size += 1 + sizeof *record.number;
  if (record.mark) {
    size += 1 + sizeof record.mark->check;
    size += 1 + wire::VarintSize(record.mark->synced_to);
  }
  return size;
}

void AppendRecord(const Record& record, std::string& out) {
  RAFT_CHECK(FieldsFit(record),
             "a record of type {} has fields of another type",
             static_cast<int>(record.type));
  RAFT_CHECK(!record.mark || record.mark->synced_to != 0,
             "a sync mark must not end with 0, as torn records do");
  char fields[kRecordFieldsMax];
  wire::Writer head(fields);
  head.ElementField(kTypeTag, static_cast<uint64_t>(record.type));
  head.ElementField(kCrcTag, record.crc);
  if (record.data) head.NestedField(kDataTag, record.data->size());
  out.append(fields, static_cast<size_t>(head.at() - fields));
  if (record.data) out += *record.data;
  char* at = fields;
  if (record.number) at = WriteFixed(kNumberTag, *record.number, at);
  if (record.mark) {
    wire::Writer tail(WriteFixed(kCheckTag, record.mark->check, at));
    tail.ElementField(kMarkTag, record.mark->synced_to);
    at = tail.at();
  }
  out.append(fields, static_cast<size_t>(at - fields));
}

std::optional<Record> ParseRecord(std::string_view bytes) {
  CanonicalReader reader(bytes);
  Record record;
  const uint64_t type = reader.VarintField(kTypeTag);
  if (type < 1 || type > 5) return std::nullopt;
  record.type = static_cast<RecordType>(type);
  record.crc = reader.Varint32Field(kCrcTag);
  if (reader.NextIs(kDataTag)) record.data = reader.Bytes();
  if (reader.NextIs(kNumberTag)) record.number = reader.Fixed<uint64_t>();
  if (reader.NextIs(kCheckTag)) {
    record.mark.emplace();
    record.mark->check = reader.Fixed<uint32_t>();
    record.mark->synced_to = reader.VarintField(kMarkTag);
    if (record.mark->synced_to == 0) return std::nullopt;
  }
  if (!reader.Finished() || !FieldsFit(record)) return std::nullopt;
  return record;
}

}  // namespace raft::wal

// Any bytes: a frame is never read outside of them, and a record or its data
// are read only if they are, to the byte, what is written for what was read,
// apart from the zero fields that etcd 3.7 omits.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/check.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/record.h"
#include "raft/durable/wal/record_data.h"

namespace raft::wal {
namespace {

// True if `part` is `whole` with some bytes left out.
bool IsSubsequence(std::string_view part, std::string_view whole) {
  for (const char byte : whole) {
    if (part.starts_with(byte)) part.remove_prefix(1);
  }
  return part.empty();
}

// A snapshot's membership is nested, so its length changes with an omitted
// field: only the bytes of `flat` types are compared.
template <typename T>
void CheckData(std::string_view bytes, std::string_view exception, bool flat,
               std::optional<T> (*parse)(std::string_view),
               void (*append)(const T&, std::string&)) {
  const std::optional<T> value = parse(bytes);
  if (!value) return;
  std::string again;
  append(*value, again);
  RAFT_CHECK(parse(again) == value,
             "a record's payload changed in a round trip");
  again += exception;
  RAFT_CHECK(flat ? IsSubsequence(bytes, again) : bytes.size() <= again.size(),
             "a re-encoded payload differs by more than omitted fields");
  RAFT_CHECK(bytes.size() != again.size() || bytes == again,
             "a re-encoded payload has the same size but different bytes");
}

void CheckRecord(std::string_view bytes) {
  // Data that is there and empty is not told from none.
  CheckData(bytes, std::string_view("\x22\0", 2), true, ParseEntry,
            AppendEntry);
  CheckData(bytes, "", true, ParseState, AppendState);
  CheckData(bytes, "", false, ParseSnapshotRecord, AppendSnapshotRecord);
  const std::optional<Record> record = ParseRecord(bytes);
  if (!record) return;
  std::string again;
  AppendRecord(*record, again);
  RAFT_CHECK(again == bytes && again.size() == RecordSize(*record),
             "a re-encoded record has different bytes or the wrong size");
  if (record->data) CheckRecord(*record->data);
}

void CheckFrame(std::string_view bytes) {
  const Frame frame = ReadFrame(bytes, 0);
  if (frame.state != FrameState::kWhole) return;
  std::string again;
  AppendFrame(frame.record, again);
  RAFT_CHECK(again == bytes.substr(0, frame.length.total()),
             "a re-encoded frame differs from the input");
  CheckRecord(frame.record);
}

}  // namespace
}  // namespace raft::wal

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  raft::wal::CheckFrame(bytes);
  raft::wal::CheckRecord(bytes);
  return 0;
}

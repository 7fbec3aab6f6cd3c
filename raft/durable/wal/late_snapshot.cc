#include "raft/durable/wal/late_snapshot.h"

#include <variant>

#include "raft/durable/wal/record_data.h"

namespace raft::wal {
namespace {

template <typename What>
const What* As(const std::optional<SegmentRecord>& record) {
  return record ? std::get_if<What>(&record->content) : nullptr;
}

}  // namespace

std::optional<SegmentRecord> LateSnapshot(Index first, SegmentReader rest) {
  std::optional<SegmentRecord> record = rest.Next();
  for (Index next = first + 1; As<Entry>(record); ++next) {
    if (As<Entry>(record)->index != next) return std::nullopt;
    record = rest.Next();
  }
  if (As<HardState>(record)) record = rest.Next();
  const auto* const snapshot = As<SnapshotRecord>(record);
  if (snapshot == nullptr || snapshot->index != first - 1) return std::nullopt;
  return record;
}

}  // namespace raft::wal

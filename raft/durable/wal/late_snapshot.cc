#include "raft/durable/wal/late_snapshot.h"

#include <utility>
#include <variant>

#include "raft/durable/wal/record_data.h"

namespace raft::wal {
namespace {

template <typename What>
const What* As(const std::optional<SegmentRecord>& record) {
  return record ? std::get_if<What>(&record->content) : nullptr;
}

// The first record after a segment's checksum, metadata and repeated state.
std::optional<SegmentRecord> FirstAfterHead(SegmentReader& reader) {
  if (!reader.Next() || !reader.Next()) return std::nullopt;
  std::optional<SegmentRecord> record = reader.Next();
  return As<HardState>(record) ? reader.Next() : record;
}

}  // namespace

RunEnd FindRunEnd(Index first, SegmentReader rest,
                  const NextSegment& next_segment) {
  RunEnd end = {.offset = rest.position()};
  std::optional<SegmentRecord> record = rest.Next();
  for (Index next = first + 1; As<Entry>(record); ++next) {
    if (As<Entry>(record)->index != next) return end;
    end.offset = record->end;
    record = rest.Next();
  }
  if (const auto* const state = As<HardState>(record)) {
    end.commit = state->commit;
    record = rest.Next();
  }
  if (!record && rest.why().empty()) {
    std::optional<SegmentReader> next = next_segment(rest.crc());
    if (next) record = FirstAfterHead(*next);
    end.in_next_segment = true;
  }
  if (As<SnapshotRecord>(record)) end.snapshot = std::move(record);
  return end;
}

std::optional<SegmentRecord> LateSnapshot(Index first, SegmentReader rest) {
  const RunEnd end = FindRunEnd(first, std::move(rest), [](uint32_t) {
    return std::optional<SegmentReader>();
  });
  const auto* const snapshot = As<SnapshotRecord>(end.snapshot);
  if (snapshot == nullptr || snapshot->index != first - 1) return std::nullopt;
  return end.snapshot;
}

}  // namespace raft::wal

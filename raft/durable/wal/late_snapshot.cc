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

// The entry of `record` if etcd wrote it and a late snapshot may precede it:
// after a gap, or at a change of term. Null otherwise.
const Entry* MayFollowSnapshot(const SegmentRecord& record,
                               const Contents& contents) {
  const auto* const entry = std::get_if<Entry>(&record.content);
  if (entry == nullptr || record.record.mark) return nullptr;
  if (entry->index <= contents.base().index) return nullptr;
  const bool continues = entry->index <= contents.last_index() + 1 &&
                         contents.terms().At(entry->index - 1) == entry->term;
  return continues ? nullptr : entry;
}

// True if the snapshot at `end` came in the same Ready as `entry`. Without a
// gap, `entry` may instead be the old suffix that the snapshot replaces. That
// is certain if its term is lower than the snapshot's, or if it was saved
// without the state that commits the snapshot. Otherwise it stays, as in etcd.
bool FollowsSnapshot(const Entry& entry, const RunEnd& end,
                     const Contents& contents) {
  if (!end.snapshot) return false;
  const auto& snapshot = std::get<SnapshotRecord>(end.snapshot->content);
  if (snapshot.index != entry.index - 1) return false;
  if (snapshot.index > contents.last_index()) return true;
  return contents.terms().At(snapshot.index) != snapshot.term &&
         entry.term >= snapshot.term && end.commit >= snapshot.index;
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

bool LateSnapshots::Prepare(const SegmentRecord& record,
                            const SegmentReader& reader,
                            const NextSegment& next_segment,
                            Contents& contents) {
  if (added_ == std::pair(sequence_, record.begin)) return false;
  const Entry* const entry = MayFollowSnapshot(record, contents);
  if (entry == nullptr) return true;
  // Once for each run, however many terms it has.
  if (reader.position() > run_end_.offset) {
    run_end_ = FindRunEnd(entry->index, reader, next_segment);
  }
  if (FollowsSnapshot(*entry, run_end_, contents)) {
    contents.Add(*run_end_.snapshot);  // No snapshot is refused.
    added_ = {sequence_ + (run_end_.in_next_segment ? 1 : 0),
              run_end_.snapshot->begin};
  }
  return true;
}

}  // namespace raft::wal

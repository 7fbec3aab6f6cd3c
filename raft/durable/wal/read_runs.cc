// ForEachRun: finds the verified records of a damaged log.
#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/late_snapshot.h"
#include "raft/durable/wal/read_log.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/durable/wal/synced_file.h"

namespace raft::wal {
namespace {

// The log number in the first record of a segment. The mark of the second
// record verifies it.
struct HeadNumber {
  std::optional<uint64_t> number;
  bool verified = false;
};

HeadNumber HeadNumberOf(std::string_view bytes, uint64_t sequence) {
  SegmentReader head(bytes, sequence, std::nullopt);
  const bool verified = head.Next() && head.Next();
  return {head.number(), verified};
}

// Prefers a number that two files agree on, and then a verified one.
Result<std::optional<uint64_t>> FindLogNumber(
    durable::FileSystem& files, std::string_view path,
    const std::vector<SegmentName>& segments) {
  constexpr size_t kHeadBytesMax = 64 << 10;
  const Result<std::optional<Place>> synced = ReadSynced(files, path);
  if (!synced) return std::unexpected(synced.error());
  std::optional<uint64_t> verified;
  std::optional<uint64_t> likely;
  if (*synced) likely = (*synced)->number;
  std::string bytes(kHeadBytesMax, '\0');
  for (const SegmentName& name : segments) {
    const auto file = files.Open(durable::Join(path, FileName(name)),
                                 durable::OpenMode::kRead);
    if (!file) return std::unexpected(file.error());
    const Result<size_t> size = files.Read(*file, 0, bytes);
    files.Close(*file);
    if (!size) return std::unexpected(size.error());
    const HeadNumber head =
        HeadNumberOf(std::string_view(bytes).substr(0, *size), name.sequence);
    if (head.number && head.number == likely) return likely;
    if (!likely) likely = head.number;
    if (!verified && head.verified) verified = head.number;
  }
  return verified ? verified : likely;
}

// Replays the records of one run.
class RunReplay {
 public:
  explicit RunReplay(const ContentsLimits& limits) : contents_(1, limits) {}

  Contents& contents() { return contents_; }
  // Returns false if `record` cannot follow the earlier ones.
  bool Add(const SegmentRecord& record);
  LogRun Finish() &&;

 private:
  Contents contents_;
  // A snapshot's record has followed entries that begin just after it. They may
  // be an old suffix that the snapshot has replaced. 0: no such doubt.
  Index doubtful_base_ = 0;
};

// Entries continue a snapshot if its index was committed before its record, or
// if the log has gone on with them.
bool RunReplay::Add(const SegmentRecord& record) {
  if (const auto* const entry = std::get_if<Entry>(&record.content)) {
    if (entry->index > contents_.last_index() + 1)
      contents_.SkipTo(entry->index);
    doubtful_base_ = 0;
  }
  const auto* const snapshot = std::get_if<SnapshotRecord>(&record.content);
  if (snapshot != nullptr && contents_.base() == EntryId{0, snapshot->index} &&
      contents_.state().commit < snapshot->index) {
    doubtful_base_ = snapshot->index;
  }
  return contents_.Add(record).empty();
}

LogRun RunReplay::Finish() && {
  EntryId base = contents_.base();
  if (base.index == doubtful_base_ && contents_.state().commit <= base.index) {
    base.term = 0;
  } else if (base.term == 0) {
    for (const SnapshotRecord& snapshot : contents_.snapshots()) {
      if (snapshot.index == base.index) base.term = snapshot.term;
    }
  }
  return {std::move(contents_), base};
}

class RunReader {
 public:
  RunReader(const ContentsLimits& limits, std::optional<uint64_t> number,
            const std::function<void(LogRun)>& each)
      : limits_(limits), each_(each) {
    runs_.number = number;
  }

  void Read(const SegmentName& name, std::string_view bytes,
            const NextSegment& next_segment);
  LogRuns Finish() {
    EndRun();
    return runs_;
  }

 private:
  // Returns false if a record does not fit the earlier ones.
  bool AddRecords(const SegmentName& name, SegmentReader& reader,
                  const NextSegment& next_segment);
  std::optional<SegmentReader> AfterNextMark(std::string_view bytes,
                                             uint64_t sequence,
                                             uint64_t from) const;
  void EndRun();

  const ContentsLimits& limits_;
  const std::function<void(LogRun)>& each_;
  LogRuns runs_;
  std::optional<RunReplay> run_;
  LateSnapshots late_;
  uint64_t next_sequence_ = 0;  // Of the segment that can continue `run_`,
  uint32_t crc_ = 0;            // and the checksum at its start.
};

void RunReader::EndRun() {
  if (!run_) return;
  const Contents& contents = run_->contents();
  if (!runs_.metadata) runs_.metadata = contents.metadata();
  runs_.term = std::max({runs_.term, contents.state().term,
                         contents.terms().At(contents.last_index())});
  runs_.commit = std::max(runs_.commit, contents.state().commit);
  each_(std::move(*run_).Finish());
  run_.reset();
  late_ = {};
}

bool RunReader::AddRecords(const SegmentName& name, SegmentReader& reader,
                           const NextSegment& next_segment) {
  if (!run_) run_.emplace(limits_);
  Contents& contents = run_->contents();
  contents.Enter(name);
  late_.Enter(name.sequence);
  while (const std::optional<SegmentRecord> record = reader.Next()) {
    if (late_.Prepare(*record, reader, next_segment, contents) &&
        !run_->Add(*record))
      return false;
  }
  return true;
}

// A mark covers its record's checksum but not its data. The checksum verifies
// only the records after it.
std::optional<SegmentReader> RunReader::AfterNextMark(std::string_view bytes,
                                                      uint64_t sequence,
                                                      uint64_t from) const {
  if (!runs_.number) return std::nullopt;
  for (uint64_t at = from; at < bytes.size(); at += kFrameUnit) {
    const Frame frame = ReadFrame(bytes, at);
    if (frame.state != FrameState::kWhole) continue;
    const std::optional<Record> record = ParseRecord(frame.record);
    if (!record || !HasGoodCheck(*record, {*runs_.number, sequence, at}))
      continue;
    const uint64_t end = at + frame.length.total();
    return SegmentReader(bytes.substr(end), end, sequence, runs_.number,
                         record->crc);
  }
  return std::nullopt;
}

void RunReader::Read(const SegmentName& name, std::string_view bytes,
                     const NextSegment& next_segment) {
  const HeadNumber head = HeadNumberOf(bytes, name.sequence);
  if (head.verified && head.number && head.number != runs_.number) {
    runs_.has_foreign_segment = true;
    return EndRun();
  }
  if (name.sequence != next_sequence_ ||
      !SegmentReader(bytes, name.sequence, crc_).Next())
    EndRun();
  next_sequence_ = name.sequence + 1;
  std::optional reader = SegmentReader(bytes, name.sequence, std::nullopt);
  while (reader) {
    if (AddRecords(name, *reader, next_segment) && reader->why().empty() &&
        reader->records() >= 2) {
      crc_ = reader->crc();
      return;
    }
    EndRun();
    reader = AfterNextMark(bytes, name.sequence, reader->position());
  }
}

}  // namespace

bool LogRun::Continues(EntryId end) const {
  if (end.index < base.index || end.index > contents.last_index()) return false;
  const TermRanges& terms = contents.terms();
  Term term = end.index == base.index ? base.term : terms.At(end.index);
  if (term != end.term) return false;
  return std::ranges::all_of(terms.ranges(), [&](const EntryId& first) {
    return first.index <= end.index ||
           std::exchange(term, first.term) <= first.term;
  });
}

Result<LogRuns> ForEachRun(durable::FileSystem& files, std::string_view path,
                           const ContentsLimits& limits,
                           const std::function<void(LogRun)>& each) {
  const Result<Directory> directory = ReadDirectory(files, path);
  if (!directory && directory.error().code == ErrorCode::kBadBytes)
    return LogRuns();
  if (!directory) return std::unexpected(directory.error());
  const std::vector<SegmentName>& segments = directory->segments;
  const auto number = FindLogNumber(files, path, segments);
  if (!number) return std::unexpected(number.error());
  const auto read = [&](size_t i, std::string room) {
    return durable::ReadFile(files, durable::Join(path, FileName(segments[i])),
                             std::move(room));
  };
  RunReader reader(limits, *number, each);
  Result<std::string> bytes;
  for (size_t i = 0; i < segments.size(); ++i) {
    bytes = read(i, *std::move(bytes));
    if (!bytes) return std::unexpected(bytes.error());
    Result<std::string> ahead;
    reader.Read(segments[i], *bytes,
                [&](uint32_t crc) -> std::optional<SegmentReader> {
                  if (i + 1 == segments.size()) return std::nullopt;
                  ahead = read(i + 1, {});
                  if (!ahead) return std::nullopt;
                  return SegmentReader(*ahead, segments[i + 1].sequence, crc);
                });
    if (!ahead) return std::unexpected(ahead.error());
  }
  return reader.Finish();
}

}  // namespace raft::wal

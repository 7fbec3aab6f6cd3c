#include "raft/durable/wal/read_entries.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>
#include <variant>

#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/wire/encoded_size.h"

namespace raft::wal {
namespace {

// A file is read in pieces of so many bytes, or of as many as are wanted, or of
// one record.
constexpr uint64_t kPieceBytes = 128 << 10;

class EntryFetcher {
 public:
  EntryFetcher(durable::FileSystem& files, const EntriesToRead& what)
      : files_(files), what_(what) {}
  ~EntryFetcher() {
    if (file_) files_.Close(*file_);
  }
  EntryFetcher(const EntryFetcher&) = delete;
  EntryFetcher& operator=(const EntryFetcher&) = delete;

  // Reads on from `place` up to the entry before `end`.
  Result<void> Read(const EntryPlace& place, Index end);
  // True if no more fits.
  bool full() const { return full_; }
  EntryList& entries() { return entries_; }

 private:
  Result<void> OpenSegment(const SegmentName& segment);
  // The file from `offset` on: at least `count` bytes, or up to its end.
  Result<std::string_view> BytesAt(uint64_t offset, uint64_t count);
  Result<void> Take(const SegmentRecord& record, Index& next);
  std::unexpected<Error> Damaged(uint64_t offset, std::string_view why) const;

  durable::FileSystem& files_;
  const EntriesToRead& what_;
  std::string path_;
  std::optional<durable::FileHandle> file_;
  std::string piece_;  // Of the file.
  uint64_t piece_begin_ = 0;
  EntryList entries_;
  uint64_t bytes_ = 0;
  bool full_ = false;
};

std::unexpected<Error> EntryFetcher::Damaged(uint64_t offset,
                                             std::string_view why) const {
  return Fail(ErrorCode::kBadBytes,
              fmt::format("{} is damaged at {}: {} (while reading entry {})",
                          path_, offset, why, what_.low + entries_.size()));
}

// Other records than entries stand between them.
Result<void> EntryFetcher::Take(const SegmentRecord& record, Index& next) {
  const auto* const entry = std::get_if<Entry>(&record.content);
  if (entry == nullptr) return {};
  if (entry->index != next) {
    return Damaged(record.begin, fmt::format("read entry {}, expected {}",
                                             entry->index, next));
  }
  ++next;
  if (entry->index < what_.low) return {};
  bytes_ += wire::EncodedSize(*entry);
  full_ = bytes_ > what_.max_bytes && !entries_.empty();
  if (!full_) entries_.push_back(*entry);
  return {};
}

Result<void> EntryFetcher::OpenSegment(const SegmentName& segment) {
  const std::string path = durable::Join(what_.directory, FileName(segment));
  if (path == path_) return {};
  if (file_) files_.Close(*file_);
  file_.reset();
  piece_.clear();
  path_ = path;
  const Result<durable::FileHandle> file =
      files_.Open(path, durable::OpenMode::kRead);
  if (!file) return std::unexpected(file.error());
  file_ = *file;
  return {};
}

Result<std::string_view> EntryFetcher::BytesAt(uint64_t offset,
                                               uint64_t count) {
  const bool there = piece_begin_ <= offset &&
                     offset + count <= piece_begin_ + piece_.size();
  if (!there) {
    RAFT_CHECK(file_.has_value(), "{} was read before it was opened", path_);
    if (count >= kLongRecordBytes) {
      // A damaged length must not allocate more than the file holds.
      const Result<uint64_t> end = files_.Size(*file_);
      if (!end) return std::unexpected(end.error());
      count = std::min(count, *end - std::min(*end, offset));
    }
    piece_.resize(std::max(std::min(kPieceBytes, what_.max_bytes), count));
    piece_begin_ = offset;
    const Result<size_t> size = files_.Read(*file_, offset, piece_);
    if (!size) return std::unexpected(size.error());
    piece_.resize(*size);
  }
  return std::string_view(piece_).substr(offset - piece_begin_);
}

Result<void> EntryFetcher::Read(const EntryPlace& place, Index end) {
  const Result<void> opened = OpenSegment(place.segment);
  if (!opened) return opened;
  uint64_t at = place.offset;
  uint32_t crc = place.crc;
  for (Index next = place.index; next < end && !full_;) {
    Result<std::string_view> bytes = BytesAt(at, kFrameUnit);
    if (!bytes) return std::unexpected(bytes.error());
    const Frame frame = ReadFrame(*bytes, 0);
    if (frame.state == FrameState::kCutRecord) {
      bytes = BytesAt(at, frame.length.total());
      if (!bytes) return std::unexpected(bytes.error());
    }
    SegmentReader reader(*bytes, at, place.segment.sequence, what_.number, crc);
    const std::optional<SegmentRecord> record = reader.Next();
    if (!record) {
      return Damaged(at, reader.why().empty() ? "unexpected end of records"
                                              : reader.why());
    }
    const Result<void> taken = Take(*record, next);
    if (!taken) return taken;
    at = record->end;
    crc = reader.crc();
  }
  return {};
}

}  // namespace

Result<EntryList> ReadEntries(durable::FileSystem& files,
                              const EntriesToRead& what) {
  const std::vector<EntryPlace>& places = what.places;
  RAFT_CHECK(what.low < what.high && !places.empty() &&
                 places.front().index <= what.low,
             "the disk position of entry {} is unknown", what.low);
  EntryFetcher fetcher(files, what);
  for (size_t i = 0; i < places.size() && !fetcher.full(); ++i) {
    RAFT_CHECK(i == 0 || places[i - 1].index < places[i].index,
               "the positions of entries {} and {} are out of order",
               places[i].index, places[i - 1].index);
    if (places[i].index >= what.high) break;
    const Index end = i + 1 < places.size()
                          ? std::min(places[i + 1].index, what.high)
                          : what.high;
    const Result<void> read = fetcher.Read(places[i], end);
    if (!read) return std::unexpected(read.error());
  }
  return std::move(fetcher.entries());
}

}  // namespace raft::wal

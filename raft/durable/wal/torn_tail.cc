#include "raft/durable/wal/torn_tail.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <vector>

#include "raft/base/check.h"
#include "raft/durable/crc32c.h"
#include "raft/durable/wal/canonical_reader.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/mark.h"
#include "raft/durable/wal/record.h"
#include "raft/wire/wire_format.h"

namespace raft::wal {
namespace {

// Where the first record is, the frame's own or one behind it, whose mark shows
// that the frame was synced: because the mark is of a sync that covered it, or
// because the record itself was written when the segment had no name (its mark
// is 1). A check does not cover data: the frame's own may hold.
std::optional<uint64_t> FindMark(const UnreadableFrame& frame) {
  if (!frame.number) return std::nullopt;
  for (uint64_t at = frame.begin; at < frame.file.size();
       at += kFrameUnit) {
    const Frame behind = ReadFrame(frame.file, at);
    if (behind.state != FrameState::kWhole) continue;
    const std::optional<Record> record = ParseRecord(behind.record);
    if (!record ||
        !HasGoodCheck(*record, {*frame.number, frame.sequence, at})) {
      continue;
    }
    const uint64_t synced_to = record->mark->synced_to;
    if (synced_to > frame.begin || synced_to == 1) return at;
  }
  return std::nullopt;
}

// Where records without marks begin, behind the frame, that follow on one
// another up to the end of the log.
std::optional<uint64_t> FindChain(const UnreadableFrame& frame) {
  const std::string_view file = frame.file;
  // Whether from each place on, in units, nothing or a chain follows; from the
  // last one down, so that each is looked at once.
  const uint64_t units = file.size() / kFrameUnit;
  std::vector<bool> ends(units + 1, false);
  std::optional<uint64_t> found;
  bool zeros = true;
  ends[units] = AllZeros(file.substr(units * kFrameUnit));
  zeros = ends[units];
  for (uint64_t unit = units; unit-- > frame.begin / kFrameUnit + 1;) {
    const uint64_t at = unit * kFrameUnit;
    zeros = zeros && AllZeros(file.substr(at, kFrameUnit));
    ends[unit] = zeros;
    const Frame behind = ReadFrame(file, at);
    if (behind.state != FrameState::kWhole) continue;
    const uint64_t end = unit + behind.length.total() / kFrameUnit;
    RAFT_CHECK(end <= units, "a frame ends at unit {}, beyond the last unit {}",
               end, units);
    if (!ends[end]) continue;
    const std::optional<Record> record = ParseRecord(behind.record);
    if (!record || record->mark) continue;
    ends[unit] = true;
    found = at;
  }
  return found;
}

// True if the sector has only zeros from `at` on, as a short write leaves it.
bool MayBeUnwritten(std::string_view file, uint64_t at) {
  return AllZeros(file.substr(at, kSectorBytes - at % kSectorBytes));
}

// True if the word is the beginning of a length word, which a write that was cut
// short brought, and nothing came behind it.
bool IsBeginningOfWord(std::string_view file, uint64_t begin) {
  return MayBeUnwritten(file, begin + kFrameUnit - 1);
}

// Of a record: its type, checksum and data length, and its mark.
constexpr size_t kHeaderBytesMax = 14;
constexpr size_t kMarkBytesMax = 16;

// True unless the record's own data length contradicts the length word. A torn
// write may have replaced the end of the record's header by zeros.
bool HeaderAllows(std::string_view file, uint64_t begin, uint64_t length) {
  std::string_view header = file.substr(begin + kFrameUnit, kHeaderBytesMax);
  for (size_t i = 0; i < header.size(); ++i) {
    if (!MayBeUnwritten(file, begin + kFrameUnit + i)) continue;
    header = header.substr(0, i);
  }
  header = header.substr(0, header.find_last_not_of('\0') + 1);
  CanonicalReader reader(header);
  reader.VarintField(wire::VarintTag(1));
  reader.VarintField(wire::VarintTag(2));
  const uint64_t data = reader.VarintField(wire::BytesTag(3));
  if (data == 0) return header.size() < kHeaderBytesMax;
  return data < length && length - data <= kRecordFieldsMax;
}

// True if a crash may have left the frame as it is of one that was written.
bool TearingExplains(std::string_view file, uint64_t begin) {
  const Frame frame = ReadFrame(file, begin);
  if (frame.length.total() - kFrameUnit >= kLongRecordBytes &&
      !HeaderAllows(file, begin, frame.length.record)) {
    return false;
  }
  switch (frame.state) {
    case FrameState::kCutWord:
    case FrameState::kCutRecord:
      return true;
    case FrameState::kZeros:
      return MayBeUnwritten(file, begin);
    case FrameState::kWhole:
    case FrameState::kBadPadding:
      break;
    case FrameState::kBadWord:
      return IsBeginningOfWord(file, begin);
    case FrameState::kNothing:
      return false;
  }
  if (frame.record.back() == '\0') return true;
  const uint64_t end = begin + frame.length.total();
  uint64_t at = begin;
  while (at < end) {
    const uint64_t next =
        std::min(end, (at / kSectorBytes + 1) * kSectorBytes);
    if (AllZeros(file.substr(at, next - at))) return true;
    at = next;
  }
  return false;
}

// True if other bytes in place of the zeros at the end of one sector would give
// the data its checksum. A flipped bit elsewhere is the better explanation, if
// one fits.
bool ZerosExplainChecksum(const UnreadableFrame& frame, const Record& record) {
  const std::string_view data = record.data.value_or("");
  uint32_t difference = record.crc ^ durable::ExtendCrc32c(frame.crc, data);
  if (data.empty() || difference == 0) return false;
  const auto begin = static_cast<uint64_t>(data.data() - frame.file.data());
  bool explains = false;
  bool in_zeros = false;
  for (uint64_t at = begin + data.size(); at-- > begin;) {
    difference = durable::RewindCrc32c(difference);
    const uint64_t rest = kSectorBytes - at % kSectorBytes;
    in_zeros = (in_zeros || rest == 1) && frame.file[at] == '\0';
    if (in_zeros) {
      explains |= rest >= sizeof difference || difference >> (8 * rest) == 0;
    } else if (difference <= UINT8_MAX && std::has_single_bit(difference)) {
      return false;
    }
  }
  return explains;
}

// A write that a full disk cuts short is repeated once there is room. A crash
// can then keep one sector of the first attempt, which ends in zeros, and later
// sectors of the second.
bool RepeatedWriteExplains(const UnreadableFrame& unreadable) {
  const std::string_view file = unreadable.file;
  const Frame frame = ReadFrame(file, unreadable.begin);
  if (frame.record.empty()) return false;
  const uint64_t begin = unreadable.begin + kFrameUnit;
  const uint64_t end = begin + frame.record.size();
  const auto has_gap = [&](uint64_t from, uint64_t to) {
    for (; from < to; ++from) {
      const bool continues = (from / kSectorBytes + 1) * kSectorBytes < end;
      if (continues && MayBeUnwritten(file, from)) return true;
    }
    return false;
  };
  const std::optional<Record> record = ParseRecord(frame.record);
  const Place place = {unreadable.number.value_or(0), unreadable.sequence,
                       unreadable.begin};
  if (record && (!record->mark || HasGoodCheck(*record, place))) {
    return ZerosExplainChecksum(unreadable, *record);
  }
  // The zeros must then have hit the length, the header or the mark.
  return has_gap(begin - 1, std::min(end, begin + kHeaderBytesMax)) ||
         has_gap(end - std::min(end - begin, kMarkBytesMax), end);
}

}  // namespace

std::optional<std::string> WhyNotTorn(const UnreadableFrame& frame) {
  RAFT_CHECK(frame.begin % kFrameUnit == 0 && frame.begin < frame.file.size(),
             "invalid frame offset {} in a file of {} bytes", frame.begin,
             frame.file.size());
  if (frame.in_head) return "the header was synced before the file was renamed";
  if (const std::optional<uint64_t> at = FindMark(frame)) {
    return fmt::format("the record at {} shows that it was synced", *at);
  }
  if (!frame.number || !frame.after_a_mark) {
    if (const std::optional<uint64_t> at = FindChain(frame)) {
      return fmt::format(
          "valid records follow from offset {} to the end of the log", *at);
    }
  }
  if (!TearingExplains(frame.file, frame.begin) &&
      !RepeatedWriteExplains(frame)) {
    return "an interrupted write cannot produce these bytes";
  }
  return std::nullopt;
}

}  // namespace raft::wal

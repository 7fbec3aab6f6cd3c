#include "harness/wal/segment_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/damaged_entry.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/segment_reader.h"
#include "raft/durable/wal/torn_tail.h"

namespace harness {
namespace {

// The marks of a renamed segment fit only its own sequence number, so the
// number with which the most can be read is taken.
uint64_t GuessSequence(std::string_view bytes) {
  constexpr uint64_t kSequencesTried = 1 << 16;
  constexpr uint64_t kRecordsTried = 4;
  uint64_t best = 1;
  uint64_t best_records = 0;
  for (uint64_t sequence = 0; sequence < kSequencesTried; ++sequence) {
    raft::wal::SegmentReader reader(bytes, sequence, std::nullopt);
    while (reader.records() < kRecordsTried && reader.Next()) {
    }
    if (reader.why().empty()) return sequence;
    if (reader.records() > best_records) {
      best = sequence;
      best_records = reader.records();
    }
  }
  return best;
}

void ReadRecords(raft::wal::SegmentReader& reader, LogReport& report) {
  bool has_entry = false;
  while (const auto record = reader.Next()) {
    if (const auto* entry = std::get_if<raft::Entry>(&record->content)) {
      report.first =
          has_entry ? std::min(report.first, entry->index) : entry->index;
      report.last = entry->index;
      report.last_term = entry->term;
      has_entry = true;
    } else if (const auto* state =
                   std::get_if<raft::HardState>(&record->content)) {
      report.state = *state;
    }
  }
}

// Why the end of the readable records is damage; nothing if it is not.
std::optional<std::string> DamageAtEnd(const raft::wal::SegmentReader& reader,
                                       std::string_view bytes,
                                       uint64_t sequence, bool is_last) {
  const bool in_head =
      reader.records() < 2 ||
      (reader.records() == 2 && (sequence == 0 || reader.number().has_value()));
  if (reader.why().empty()) {
    if (in_head) return "the segment header is incomplete";
    if (is_last || reader.position() == bytes.size()) return std::nullopt;
    return "zeros follow the last record, but this is not the last segment";
  }
  if (!is_last) return reader.why();
  const auto why_not =
      raft::wal::WhyNotTorn({.file = bytes,
                             .begin = reader.position(),
                             .sequence = sequence,
                             .number = reader.number(),
                             .after_a_mark = reader.last_mark().has_value(),
                             .in_head = in_head});
  if (!why_not) return std::nullopt;
  return fmt::format("{}; this is not a torn write: {}", reader.why(),
                     *why_not);
}

}  // namespace

raft::Result<LogReport> ReportOnSegment(raft::durable::FileSystem& files,
                                        std::string_view path) {
  if (!path.ends_with(".wal")) {
    return raft::Fail(
        raft::ErrorCode::kBadBytes,
        fmt::format("{} is neither a directory nor a .wal file", path));
  }
  const auto bytes = raft::durable::ReadFile(files, path);
  if (!bytes) return std::unexpected(bytes.error());
  LogReport report;
  report.directory = raft::durable::ParentOf(path);
  report.only_file = path.substr(path.rfind('/') + 1);
  const auto neighbours = files.List(report.directory);
  if (!neighbours) return std::unexpected(neighbours.error());
  const auto name = raft::wal::ParseSegmentName(report.only_file);
  const uint64_t sequence = name ? name->sequence : GuessSequence(*bytes);
  report.segments = {name.value_or(raft::wal::SegmentName{sequence, 0})};
  const bool is_last =
      !name || std::ranges::none_of(*neighbours, [&](const std::string& file) {
        const auto other = raft::wal::ParseSegmentName(file);
        return other && other->sequence > sequence;
      });
  raft::wal::SegmentReader reader(
      *bytes, sequence,
      name && sequence == 0 ? std::optional<uint32_t>(0) : std::nullopt);
  ReadRecords(reader, report);
  const auto damage = DamageAtEnd(reader, *bytes, sequence, is_last);
  if (!damage && reader.why().empty()) return report;
  report.verdict = damage ? LogVerdict::kDamaged : LogVerdict::kTorn;
  report.file = report.only_file;
  report.offset = reader.position();
  report.why = damage.value_or(reader.why());
  report.below_commit =
      damage && raft::wal::CommitBehind(*bytes, report.offset) > report.last;
  return report;
}

}  // namespace harness

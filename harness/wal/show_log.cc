#include "harness/wal/show_log.h"

#include <fmt/format.h>

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>

#include "harness/wal/record_text.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/segment_reader.h"

namespace harness {
namespace {

using Json = nlohmann::ordered_json;
using raft::durable::FileSystem;
using raft::wal::SegmentName;
using raft::wal::SegmentRecord;

constexpr const char* kVerdicts[] = {"intact", "torn", "damaged"};

const char* VerdictOf(const LogReport& report) {
  return kVerdicts[static_cast<int>(report.verdict)];
}

std::string FileOf(const LogReport& report, const SegmentName& name) {
  return report.only_file.empty() ? FileName(name) : report.only_file;
}

// Reads the segments of a log one after the other; one is in memory.
class Segments {
 public:
  Segments(FileSystem& files, const LogReport& report)
      : files_(files), report_(report) {}

  raft::Result<void> Read(const SegmentName& name);
  uint64_t bytes() const { return bytes_.size(); }
  // The next record of the segment that was read last, if it can be read.
  std::optional<SegmentRecord> Next() { return reader_->Next(); }

 private:
  FileSystem& files_;
  const LogReport& report_;
  std::string bytes_;
  std::optional<raft::wal::SegmentReader> reader_;
};

raft::Result<void> Segments::Read(const SegmentName& name) {
  std::optional<uint32_t> crc;
  if (reader_ && reader_->records() != 0) crc = reader_->crc();
  if (name.sequence == 0 && report_.only_file.empty()) crc = 0;
  auto bytes = raft::durable::ReadFile(
      files_, raft::durable::Join(report_.directory, FileOf(report_, name)),
      std::exchange(bytes_, {}));
  if (!bytes) return std::unexpected(bytes.error());
  bytes_ = std::move(*bytes);
  reader_.emplace(bytes_, name.sequence, crc);
  return {};
}

// Bytes of others, in names, need not be text.
std::string TextOf(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// All but the records and the snapshots.
Json HeadOf(const LogReport& report) {
  Json json = {{"directory", report.directory},
               {"verdict", VerdictOf(report)},
               {"first", report.first},
               {"last", report.last},
               {"last_term", report.last_term},
               {"commit", report.state.commit},
               {"term", report.state.term},
               {"vote", report.state.vote},
               {"vote_hex", fmt::format("{:x}", report.state.vote)},
               {"unread", report.unread}};
  if (const auto& kept = report.recoverable) {
    json["recoverable"] = {{"directory", kept->log_directory},
                           {"snapshot", kept->snapshot.index},
                           {"needs_state", kept->is_checkpoint},
                           {"last", kept->last.index},
                           {"last_term", kept->last.term},
                           {"commit", kept->commit},
                           {"left_out", kept->left_out}};
  }
  if (report.verdict != LogVerdict::kIntact) {
    json["at"] = {{"file", report.file},
                  {"offset", report.offset},
                  {"why", report.why},
                  {"below_commit", report.below_commit}};
  }
  return json;
}

Json SnapshotsOf(const LogReport& report) {
  Json json = Json::array();
  for (const SnapshotFile& snapshot : report.snapshots) {
    json.push_back({{"file", snapshot.file},
                    {"index", snapshot.end.index},
                    {"term", snapshot.end.term},
                    {"why_not", snapshot.why},
                    {"damaged", snapshot.is_damaged}});
  }
  return json;
}

}  // namespace

raft::Result<void> ShowLog(FileSystem& files, const LogReport& report,
                           const Printer& print) {
  print(report.directory + "\n");
  Segments segments(files, report);
  for (const SegmentName& name : report.segments) {
    const raft::Result<void> read = segments.Read(name);
    if (!read) return read;
    print(
        fmt::format("{}, {} bytes\n", FileOf(report, name), segments.bytes()));
    while (const std::optional<SegmentRecord> record = segments.Next()) {
      print(fmt::format("{:>10}  {:<9} {}\n", record->begin,
                        NameOf(record->record.type), TextOf(*record)));
    }
    if (FileOf(report, name) != report.file) continue;
    print(fmt::format("{:>10}  {:<9} {}\n", report.offset, VerdictOf(report),
                      report.why));
  }
  for (const SnapshotFile& snapshot : report.snapshots) {
    print(fmt::format("{}, up to entry {} of term {}{}{}\n", snapshot.file,
                      snapshot.end.index, snapshot.end.term,
                      snapshot.why.empty() ? "" : ": ", snapshot.why));
  }
  for (const std::string& name : report.unread) {
    print(fmt::format("{}: not read\n", name));
  }
  print(RecoveryOf(report) + Conclusion(report) + "\n");
  return {};
}

raft::Result<void> ShowLogAsJson(FileSystem& files, const LogReport& report,
                                 const Printer& print) {
  std::string head = TextOf(HeadOf(report));
  head.pop_back();  // More follows before its last brace.
  print(head + ",\"segments\":[");
  Segments segments(files, report);
  for (const SegmentName& name : report.segments) {
    const raft::Result<void> read = segments.Read(name);
    if (!read) return read;
    print(fmt::format("{}{{\"file\":{},\"bytes\":{},\"records\":[",
                      name == report.segments.front() ? "" : ",",
                      TextOf(Json(FileOf(report, name))), segments.bytes()));
    const char* comma = "";
    while (const std::optional<SegmentRecord> record = segments.Next()) {
      print(fmt::format("{}{{\"offset\":{},\"type\":\"{}\",\"text\":{}}}",
                        comma, record->begin, NameOf(record->record.type),
                        TextOf(Json(TextOf(*record)))));
      comma = ",";
    }
    print("]}");
  }
  print("],\"snapshots\":" + TextOf(SnapshotsOf(report)) + "}\n");
  return {};
}

}  // namespace harness

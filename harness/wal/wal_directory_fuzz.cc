// Any files as the directory of a log: what is said of it and what a node does
// with it agree, and nothing is written before a node has accepted it.
//
// An input is files, one behind the other: what a file is, its numbers, how long
// it is, and its bytes.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "harness/wal/find_log.h"
#include "harness/wal/log_report.h"
#include "harness/wal/show_log.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/check.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/segment_name.h"

namespace harness {
namespace {

constexpr const char* kLog = "log";

struct FileHead {
  uint8_t kind = 0;
  uint8_t sequence = 0;
  uint8_t index = 0;
  uint16_t size = 0;
};
constexpr size_t kHeadBytes = 5;

std::string NameOf(const FileHead& head) {
  switch (head.kind % 8) {
    case 0:
      return "tail";
    case 1:
      return "0.tmp";
    default:
      return FileName(raft::wal::SegmentName{head.sequence, head.index});
  }
}

// False if there is one of that name.
bool AddFile(SimFileSystem& files, const std::string& name,
             std::string_view bytes) {
  const auto file = files.Open(raft::durable::Join(kLog, name),
                               raft::durable::OpenMode::kCreate);
  if (!file) return false;
  RAFT_CHECK(files.Write(*file, 0, bytes) && files.SyncData(*file),
             "{} cannot be written", name);
  files.Close(*file);
  return true;
}

SimFileSystem FilesIn(std::string_view bytes) {
  SimFileSystem files;
  RAFT_CHECK(files.MakeDirectory(kLog), "the log directory cannot be created");
  while (bytes.size() >= kHeadBytes) {
    const auto at = [&bytes](size_t i) {
      return static_cast<uint8_t>(bytes[i]);
    };
    const FileHead head = {at(0), at(1), at(2),
                           static_cast<uint16_t>(at(3) | at(4) << 8)};
    bytes.remove_prefix(kHeadBytes);
    const size_t size = std::min<size_t>(head.size, bytes.size());
    (void)AddFile(files, NameOf(head), bytes.substr(0, size));
    bytes.remove_prefix(size);
  }
  return files;
}

void CheckThatItIsShown(SimFileSystem files, const LogReport& report) {
  uint64_t bytes = 0;
  const Printer count = [&](std::string_view text) { bytes += text.size(); };
  RAFT_CHECK(ShowLog(files, report, count) && bytes > 0,
             "the text report of the WAL failed or is empty");
  bytes = 0;
  RAFT_CHECK(ShowLogAsJson(files, report, count) && bytes > 0,
             "the JSON report of the WAL failed or is empty");
}

void Check(const SimFileSystem& given) {
  SimFileSystem files = given;
  const auto report = ReportOn(files, kLog, "");
  RAFT_CHECK(files == given, "inspecting the WAL modified its files");
  const raft::wal::LogOptions options = {
      .segment_bytes = 4096, .preallocate = false, .number = 5};
  // The report takes it for granted that there is the snapshot that the log
  // begins behind.
  const auto oldest = OldestSnapshot(files, kLog, "");
  auto opened = raft::wal::Log::Open(files, kLog, options, oldest.value_or(0));
  RAFT_CHECK(opened || files == given, "a failed open modified the WAL");
  if (!report) {
    RAFT_CHECK(!opened, "the WAL opens although inspecting it failed: {}",
               report.error().detail);
    return;
  }
  CheckThatItIsShown(given, *report);
  if (report->first != 1) return;
  const bool sound = report->verdict != LogVerdict::kDamaged;
  RAFT_CHECK(opened.has_value() == sound,
             "the WAL report ({}) disagrees with recovery: {}",
             Conclusion(*report), opened ? "fine" : opened.error().detail);
  if (!opened) return;
  RAFT_CHECK(opened->contents.last_index() == report->last,
             "the recovered last index {} differs from the WAL report: {}",
             opened->contents.last_index(), Conclusion(*report));
  opened->log.Abandon();
}

}  // namespace
}  // namespace harness

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  harness::Check(harness::FilesIn(bytes));
  return 0;
}

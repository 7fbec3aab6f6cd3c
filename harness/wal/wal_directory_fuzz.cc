// Any files as the directory of a log: what is said of it and what a node does
// with it agree, and nothing is written before a node has accepted it. A
// repair changes nothing, or sets the log aside and leaves a sound one.
//
// An input is files, one behind the other: what a file is, its numbers, how long
// it is, and its bytes.
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "harness/wal/find_log.h"
#include "harness/wal/log_report.h"
#include "harness/wal/show_log.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/check.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/crc32c.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/log.h"
#include "raft/durable/wal/segment_name.h"
#include "raft/durable/wal/synced_file.h"

namespace harness {
namespace {

using raft::durable::Join;
using raft::durable::ReadFile;

constexpr const char* kLog = "log";
constexpr const char* kSnapshots = "snapshots";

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

// The highest kinds are the other files of a member. Those "to seal" get their
// checksum appended, which a fuzzer would not guess.
enum Kind : uint8_t {
  kSynced = 0xfa,
  kSyncedToSeal,
  kIdentity,
  kIdentityToSeal,
  kSnapshot,
};

std::string PathOf(const FileHead& head) {
  switch (head.kind) {
    case kSynced:
    case kSyncedToSeal:
      return Join(kLog, raft::wal::kSyncedFile);
    case kIdentity:
    case kIdentityToSeal:
      return raft::IdentityPath(kSnapshots);
    case kSnapshot:
      // SnapshotFileName rejects index 0, but a directory can hold that name.
      return Join(kSnapshots, fmt::format("{:016x}-{:016x}.snap", head.sequence,
                                          head.index));
    default:
      return Join(kLog, NameOf(head));
  }
}

std::string ContentsOf(const FileHead& head, std::string_view bytes) {
  if (head.kind == kSyncedToSeal) {
    return fmt::format("{} {:08x}\n", bytes,
                       raft::durable::ExtendCrc32c(0, bytes));
  }
  if (head.kind != kIdentityToSeal) return std::string(bytes);
  return fmt::format("{}checksum {:016x}\n", bytes, raft::Payload(bytes).Hash());
}

// False if there is one of that name.
bool AddFile(SimFileSystem& files, const std::string& name,
             std::string_view bytes) {
  const auto file = files.Open(name, raft::durable::OpenMode::kCreate);
  if (!file) return false;
  RAFT_CHECK(files.Write(*file, 0, bytes) && files.SyncData(*file),
             "{} cannot be written", name);
  files.Close(*file);
  return true;
}

SimFileSystem FilesIn(std::string_view bytes) {
  SimFileSystem files;
  RAFT_CHECK(files.MakeDirectory(kLog) && files.MakeDirectory(kSnapshots),
             "the log directory cannot be created");
  while (bytes.size() >= kHeadBytes) {
    const auto at = [&bytes](size_t i) {
      return static_cast<uint8_t>(bytes[i]);
    };
    const FileHead head = {at(0), at(1), at(2),
                           static_cast<uint16_t>(at(3) | at(4) << 8)};
    bytes.remove_prefix(kHeadBytes);
    const size_t size = std::min<size_t>(head.size, bytes.size());
    (void)AddFile(files, PathOf(head), ContentsOf(head, bytes.substr(0, size)));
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

void CheckSynced(SimFileSystem files) {
  const auto place = raft::wal::ReadSynced(files, kLog).value();
  if (!place) return;
  const std::string path = Join(kLog, raft::wal::kSyncedFile);
  const std::string given = ReadFile(files, path).value();
  raft::wal::SyncedFile writer;
  RAFT_CHECK(writer.Open(files, kLog, *place) && ReadFile(files, path) == given,
             "an accepted file `synced` changed when it was written again");
}

void CheckSetAside(SimFileSystem given, SimFileSystem& repaired,
                   const std::string& aside) {
  for (const auto& [from, to] : {std::pair(kLog, "log"), {kSnapshots, "snap"}}) {
    const auto names = given.List(from).value();
    for (const std::string& name : names) {
      if (!name.ends_with(".wal") && !name.ends_with(".snap")) continue;
      RAFT_CHECK(ReadFile(repaired, Join(Join(aside, to), name)) ==
                     ReadFile(given, Join(from, name)),
                 "a repair did not set {} aside", name);
    }
  }
}

void CheckRepair(const SimFileSystem& given) {
  SimFileSystem files = given;
  raft::durable::DiskOptions disk;
  disk.log_directory = kLog;
  disk.snapshot_directory = kSnapshots;
  disk.log = {.segment_bytes = 4096, .preallocate = false, .number = 5};
  const auto before = raft::ReadIdentityRecord(files, kSnapshots).value();
  const auto would = raft::WouldRepairMember(files, disk, /*id=*/1);
  RAFT_CHECK(files == given, "a dry run of a repair changed files");
  const auto repair = raft::RepairMember(files, disk, /*id=*/1, /*random=*/1);
  RAFT_CHECK(would || (!repair && repair.error() == would.error()),
             "only the dry run of a repair fails: {}", would.error().Text());
  RAFT_CHECK(would.value_or(false) || files == given,
             "a repair changed files, which its dry run did not announce");
  if (!repair || repair->set_aside.empty()) {
    RAFT_CHECK(files == given, "a refused or needless repair changed files");
    return;
  }
  // In that phase, the files are those that the repair itself has left.
  if (before.repair == raft::RepairPhase::kCreatingLog) return;
  CheckSetAside(given, files, repair->set_aside);
  const auto after = raft::ReadIdentityRecord(files, kSnapshots).value();
  RAFT_CHECK(after.repair == raft::RepairPhase::kNone &&
                 raft::durable::DiskStorage::Verify(files, disk),
             "a repaired member cannot start");
  RAFT_CHECK(before.repair != raft::RepairPhase::kNone ||
                 after.term_floor >= before.term_bound,
             "a repaired member may vote again in one of its old terms");
}

}  // namespace
}  // namespace harness

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const harness::SimFileSystem files = harness::FilesIn(bytes);
  harness::Check(files);
  harness::CheckSynced(files);
  harness::CheckRepair(files);
  return 0;
}

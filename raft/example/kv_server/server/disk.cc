#include "raft/example/kv_server/server/disk.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "raft/base/histogram.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/recovery.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/forgetful/forgetful_file_system.h"

namespace kv {
namespace {

// A file system that counts how long it syncs.
template <typename Files>
class Timed : public Files {
 public:
  template <typename... Arguments>
  explicit Timed(Counters& counters, Arguments&&... arguments)
      : Files(std::forward<Arguments>(arguments)...), counters_(counters) {}
  raft::Result<raft::durable::FileHandle> Open(
      std::string_view path, raft::durable::OpenMode mode) override {
    auto file = Files::Open(path, mode);
    if (file) histograms_[*file] = HistogramOf(path);
    return file;
  }
  raft::Result<void> SyncData(raft::durable::FileHandle file) override {
    const auto began = std::chrono::steady_clock::now();
    auto synced = Files::SyncData(file);
    if (raft::Histogram* const syncs = histograms_[file]) {
      syncs->Add(std::chrono::steady_clock::now() - began);
    }
    return synced;
  }

 private:
  // Returns null for the identity, the reserve and `synced`.
  raft::Histogram* HistogramOf(std::string_view path) const {
    const std::string_view name = path.substr(path.rfind('/') + 1);
    if (name.contains(".snap")) return &counters_.snapshot_syncs;
    const bool is_log = !raft::durable::ParentOf(path).ends_with("snap") &&
                        name != raft::durable::kReserveFile &&
                        name != raft::wal::kSyncedFile;
    return is_log ? &counters_.syncs : nullptr;
  }

  Counters& counters_;
  std::map<raft::durable::FileHandle, raft::Histogram*> histograms_;
};

// The files of the machine or, in tests, of one whose power is cut by a kill.
// `own` is how the paths of the member's files begin.
raft::Result<raft::DiskLog::MakeFiles> ChooseFiles(const Flags& flags,
                                                   const std::string& own,
                                                   const std::string& parent,
                                                   Counters& counters) {
  using raft::durable::ForgetfulFileSystem;
  using raft::durable::PosixFileSystem;
  if (!flags.forgetful) {
    return [&counters] {
      return std::make_unique<Timed<PosixFileSystem>>(counters);
    };
  }
  auto disk = ForgetfulFileSystem::MakeDisk({.root = parent,
                                             .nameless = own + ".nameless",
                                             .seed = *flags.forgetful,
                                             .faults = own + ".faults"});
  if (!disk) return std::unexpected(std::move(disk.error()));
  return [&counters, disk = *std::move(disk)] {
    return std::make_unique<Timed<ForgetfulFileSystem>>(counters, disk);
  };
}

std::string OwnPrefix(const Flags& flags, bool compatible) {
  return fmt::format("{}/{}-{}", flags.data, compatible ? "raftexample" : "kv",
                     flags.id);
}

}  // namespace

raft::Result<void> MakeDirectories(const std::filesystem::path& path) {
  std::error_code error;
  if (path.empty() || std::filesystem::is_directory(path, error)) return {};
  const std::filesystem::path parent = path.parent_path();
  const auto above = MakeDirectories(parent);
  if (!above) return above;
  if (mkdir(path.c_str(), S_IRWXU) != 0) {
    error.assign(errno, std::generic_category());
  }
  // Members that share --data may create it at the same time.
  if (std::error_code unknown; !std::filesystem::is_directory(path, unknown)) {
    return raft::Fail(raft::ErrorCode::kIo,
                      fmt::format("--data: cannot create {}: {}", path.string(),
                                  error.message()));
  }
  return raft::durable::PosixFileSystem().SyncDirectory(
      parent.empty() ? "." : parent.string());
}

raft::durable::DiskOptions DiskOptionsOf(const Flags& flags, bool compatible) {
  raft::durable::DiskOptions options;
  options.log_directory = LogDirectory(flags, compatible);
  options.snapshot_directory =
      OwnPrefix(flags, compatible) + (compatible ? "-snap" : "/snap");
  if (!compatible) {
    options.metadata =
        fmt::format("kv {} of cluster {:x}", flags.id, flags.cluster_id);
  }
  options.log.segment_bytes = flags.segment_bytes;
  options.snapshot_chunk_bytes = flags.snapshot_chunk_bytes;
  options.cache_bytes = 16 << 20;  // As much as is kept behind a snapshot.
  // One segment instead of two, so that a new member takes little room.
  options.reserve_bytes =
      std::clamp<uint64_t>(flags.segment_bytes, 1 << 20, 64 << 20);
  return options;
}

std::string SetAsideText(const std::string& directory) {
  namespace fs = std::filesystem;
  constexpr double kMebibyte = 1 << 20;
  uint64_t bytes = 0;
  std::error_code error;
  for (fs::recursive_directory_iterator file(directory, error), end;
       !error && file != end; file.increment(error)) {
    std::error_code no_file;
    const uint64_t size = file->file_size(no_file);
    if (!no_file) bytes += size;
  }
  return fmt::format("old files of {}{:.1f} MiB are in {}",
                     error ? "at least " : "",
                     static_cast<double>(bytes) / kMebibyte, directory);
}

raft::Result<std::unique_ptr<raft::LogStore>> OpenLog(
    const Flags& flags, std::span<const raft::Peer> founders,
    Counters& counters, raft::Logger& logger) {
  const std::string own = OwnPrefix(flags, flags.compatible);
  const auto options = DiskOptionsOf(flags, flags.compatible);
  const std::string parent = flags.compatible ? flags.data : own;
  if (const auto made = MakeDirectories(parent); !made) {
    return std::unexpected(made.error());
  }
  const auto files = ChooseFiles(flags, own, parent, counters);
  if (!files) return std::unexpected(files.error());
  if (flags.repair) {
    const auto repair = raft::RepairMember(*(*files)(), options, flags.id,
                                           raft::ThreadExecutor().Random());
    if (!repair) {
      // Opening the log explains a missing directory.
      if ((*files)()->Kind(options.log_directory) != raft::durable::PathKind::kNothing) {
        return raft::Fail(repair.error().code,
                          fmt::format("--repair: {}", repair.error().Text()),
                          repair.error().cause);
      }
    } else if (repair->set_aside.empty()) {
      Log(&logger, raft::LogLevel::kWarn,
          "--repair has found no damage; remove the flag");
    } else {
      Log(&logger, raft::LogLevel::kWarn,
          "{}. The {}. Keep them until 'kv check' passes, and "
          "remove --repair",
          repair->damage, SetAsideText(repair->set_aside));
    }
  }
  auto log = raft::DiskLog::Open(options, *files, founders);
  if (!log) return std::unexpected(std::move(log.error()));
  for (const std::string& warning : (*log)->warnings()) {
    Log(&logger, raft::LogLevel::kWarn, "{}", warning);
  }
  return *std::move(log);
}

}  // namespace kv

#include "raft/example/kv_server/disk.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

#include "raft/cluster/node/disk_log.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/forgetful/forgetful_file_system.h"

namespace kv {
namespace {

// A file system that counts how long it syncs.
template <typename Files>
class Timed : public Files {
 public:
  template <typename... Arguments>
  explicit Timed(raft::Histogram& syncs, Arguments&&... arguments)
      : Files(std::forward<Arguments>(arguments)...), syncs_(syncs) {}
  raft::Result<void> SyncData(raft::durable::FileHandle file) override {
    const auto began = std::chrono::steady_clock::now();
    auto synced = Files::SyncData(file);
    syncs_.Add(std::chrono::steady_clock::now() - began);
    return synced;
  }

 private:
  raft::Histogram& syncs_;
};

// The files of the machine or, in tests, of one whose power is cut by a kill.
// `own` is how the paths of the member's files begin.
raft::Result<raft::DiskLog::MakeFiles> ChooseFiles(const Flags& flags,
                                                   const std::string& own,
                                                   const std::string& parent,
                                                   raft::Histogram& syncs) {
  using raft::durable::ForgetfulFileSystem;
  using raft::durable::PosixFileSystem;
  if (!flags.forgetful) {
    return [&syncs] { return std::make_unique<Timed<PosixFileSystem>>(syncs); };
  }
  auto disk = ForgetfulFileSystem::MakeDisk({.root = parent,
                                             .nameless = own + ".nameless",
                                             .seed = *flags.forgetful,
                                             .faults = own + ".faults"});
  if (!disk) return std::unexpected(std::move(disk.error()));
  return [&syncs, disk = *std::move(disk)] {
    return std::make_unique<Timed<ForgetfulFileSystem>>(syncs, disk);
  };
}

}  // namespace

raft::Result<void> MakeDirectories(const std::filesystem::path& path) {
  std::error_code error;
  if (path.empty() || std::filesystem::is_directory(path, error)) return {};
  const std::filesystem::path parent = path.parent_path();
  const auto above = MakeDirectories(parent);
  if (!above) return above;
  if (!std::filesystem::create_directory(path, error) && error) {
    return raft::Fail(raft::ErrorCode::kIo,
                      fmt::format("--data: cannot create {}: {}", path.string(),
                                  error.message()));
  }
  return raft::durable::PosixFileSystem().SyncDirectory(
      parent.empty() ? "." : parent.string());
}

raft::Result<std::unique_ptr<raft::LogStore>> OpenLog(
    const Flags& flags, std::span<const raft::Peer> founders,
    raft::Histogram& syncs, raft::Logger& logger) {
  const std::string own =
      fmt::format("{}/{}-{}", flags.data,
                  flags.compatible ? "raftexample" : "kv", flags.id);
  raft::durable::DiskOptions options;
  options.log_directory = LogDirectory(flags, flags.compatible);
  options.snapshot_directory = own + (flags.compatible ? "-snap" : "/snap");
  if (!flags.compatible) {
    options.metadata =
        fmt::format("kv {} of cluster {:x}", flags.id, flags.cluster_id);
  }
  options.log.segment_bytes = flags.segment_bytes;
  // One segment instead of two, so that a new member takes little room.
  options.reserve_bytes =
      std::clamp<uint64_t>(flags.segment_bytes, 1 << 20, 64 << 20);

  const std::string parent = flags.compatible ? flags.data : own;
  if (const auto made = MakeDirectories(parent); !made) {
    return std::unexpected(made.error());
  }
  const auto files = ChooseFiles(flags, own, parent, syncs);
  if (!files) return std::unexpected(files.error());
  auto log = raft::DiskLog::Open(options, *files, founders);
  if (!log) return std::unexpected(std::move(log.error()));
  for (const std::string& warning : (*log)->warnings()) {
    Log(&logger, raft::LogLevel::kWarn, "{}", warning);
  }
  return *std::move(log);
}

}  // namespace kv

#include "raft/example/kv_server/server/refused_start.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>
#include <utility>

#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/identity_keeper.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/kv_server/server/disk.h"

namespace kv {

raft::Result<void> CheckRecordingPath(const Flags& flags) {
  if (flags.record.empty()) return {};
  if (auto made = MakeDirectories(flags.data); !made) return made;
  const char* const path = flags.record.c_str();
  int file = open(path, O_RDWR | O_CLOEXEC | O_CREAT | O_EXCL, 0600);
  if (file >= 0) unlink(path);
  if (file < 0 && errno == EEXIST) file = open(path, O_RDWR | O_CLOEXEC);
  if (file < 0) {
    return raft::Fail(
        raft::ErrorCode::kIo,
        fmt::format("cannot write the recording {}: {}", flags.record,
                    std::generic_category().message(errno)));
  }
  close(file);
  return {};
}

// Opening the log reports a file that exists and cannot be read.
raft::Result<void> CheckStoredIdentity(const Flags& flags,
                                       const raft::NodeOptions& options) {
  raft::durable::PosixFileSystem files;
  const raft::Result<std::string> stored = raft::durable::ReadFile(
      files, raft::IdentityPath(
                 DiskOptionsOf(flags, flags.compatible).snapshot_directory));
  if (!stored || stored->empty()) return {};
  raft::Result<raft::IdentityRecord> record =
      raft::InitialIdentity(options, *stored, /*fresh_log=*/false, 0);
  if (!record) return std::unexpected(record.error());
  return raft::IdentityKeeper(flags.id, *std::move(record), 1)
      .Enable(flags.cluster_id, flags.explicit_cluster_id && !flags.compatible);
}

NewDirectories::NewDirectories(const Flags& flags) {
  const auto disk = DiskOptionsOf(flags, flags.compatible);
  std::error_code error;
  for (std::filesystem::path path :
       {disk.log_directory, disk.snapshot_directory}) {
    while (path.has_relative_path() &&
           std::filesystem::symlink_status(path, error).type() ==
               std::filesystem::file_type::not_found) {
      paths_.push_back(path);
      path = path.parent_path();
    }
  }
}

// rmdir fails on a directory that holds anything.
void NewDirectories::RemoveEmpty() const {
  for (const std::filesystem::path& path : paths_) rmdir(path.c_str());
}

}  // namespace kv

#include "raft/example/kv_server/server/other_store.h"

#include <fmt/format.h>

#include <filesystem>
#include <string>
#include <system_error>

#include "raft/cluster/node/identity_record.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace kv {
namespace {

// A directory that cannot be read is reported when the log is opened.
bool HasLog(const std::string& directory) {
  std::error_code error;
  for (std::filesystem::directory_iterator file(directory, error), end;
       file != end; file.increment(error)) {
    if (file->path().extension() == ".wal") return true;
  }
  return false;
}

// A copy gets its directory id at its first start. An identity that cannot be
// decoded is reported when the node starts.
bool WasStarted(const std::filesystem::path& log_directory) {
  raft::durable::PosixFileSystem files;
  const auto bytes = raft::durable::ReadFile(
      files, (log_directory.parent_path() / "snap/identity").string());
  if (!bytes || bytes->empty()) return false;
  const auto record = raft::DecodeIdentityRecord(*bytes);
  return !record || record->directory != 0;
}

}  // namespace

raft::Result<void> CheckCopiedLog(const Flags& flags) {
  const std::string copy = CopiedLogDirectory(flags);
  if (flags.compatible || !HasLog(copy)) return {};
  const std::string selected = LogDirectory(flags, /*compatible=*/false);
  if (selected != copy) {
    if (!flags.force_new_cluster) return {};
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("--force-new-cluster: member {} has two logs, {} and {}: "
                    "use a directory with only one",
                    flags.id, selected, copy));
  }
  if (flags.join || flags.force_new_cluster || WasStarted(copy)) return {};
  return raft::Fail(
      raft::ErrorCode::kBadConfig,
      fmt::format("{} is a copy without votes: start it with --join under a "
                  "new id, or with --force-new-cluster",
                  copy));
}

raft::Result<void> CheckForOtherStore(const Flags& flags) {
  const std::string selected = LogDirectory(flags, flags.compatible);
  const std::string other = LogDirectory(flags, !flags.compatible);
  // Release 0.3.0, which wrote no identity, created a second store by mistake.
  std::error_code error;
  const std::filesystem::path native =
      std::filesystem::path(other).parent_path();
  if (flags.compatible && HasLog(selected) && HasLog(other) &&
      std::filesystem::exists(native / "snap/identity", error)) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("member {} has left raftexample for the store in {}: start "
                    "it without --compat, or move that directory away to "
                    "return to the old data",
                    flags.id, native.string()));
  }
  if (HasLog(selected) || !HasLog(other)) return {};
  return raft::Fail(
      raft::ErrorCode::kBadConfig,
      fmt::format("member {} has its log in {}, and this start would create an "
                  "empty one in {}: start it {} --compat raftexample",
                  flags.id, other, selected,
                  flags.compatible ? "without" : "with"));
}

}  // namespace kv

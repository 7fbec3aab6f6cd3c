#include "raft/example/kv_server/other_store.h"

#include <fmt/format.h>

#include <filesystem>
#include <string>
#include <system_error>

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

}  // namespace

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

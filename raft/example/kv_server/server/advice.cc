#include "raft/example/kv_server/server/advice.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstddef>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/kv_server/server/disk.h"
#include "raft/example/kv_server/server/new_cluster.h"

namespace kv {
namespace {

constexpr std::string_view kOtherLog = "is the log of another node or cluster";

// RepairMember decides before its first change, which fails here.
class UnchangedFiles final : public raft::durable::PosixFileSystem {
 public:
  raft::Result<raft::durable::FileHandle> Open(
      std::string_view path, raft::durable::OpenMode mode) override {
    if (mode == raft::durable::OpenMode::kCreate) return Refuse();
    return PosixFileSystem::Open(path, mode);
  }
  raft::Result<void> MakeDirectory(std::string_view /*path*/) override {
    return Refuse();
  }
  raft::Result<void> Remove(std::string_view /*path*/) override {
    return Refuse();
  }
  bool has_refused() const { return has_refused_; }

 private:
  std::unexpected<raft::Error> Refuse() {
    has_refused_ = true;
    return raft::Fail(raft::ErrorCode::kIo);
  }

  bool has_refused_ = false;
};

bool IsUnreadable(const raft::Error& error) {
  return error.code == raft::ErrorCode::kIo &&
         error.detail.contains("cannot read") &&
         error.detail.ends_with(std::generic_category().message(EIO));
}

std::string AfterDamage(const Flags& flags, const raft::Error& damage) {
  UnchangedFiles files;
  const auto repair = raft::RepairMember(
      files, DiskOptionsOf(flags, /*compatible=*/false), flags.id, 1);
  if (files.has_refused()) {
    return fmt::format(
        "{}. Keep the files. If the other members are a quorum, one start with "
        "--repair refills this one; otherwise force a new cluster",
        damage.Text());
  }
  // A refusal names the damage, too.
  if (!repair && repair.error().detail.contains(damage.Text()))
    return repair.error().detail;
  return fmt::format(
      "{}. Keep the files. If the other members have a leader, replace the "
      "member; otherwise force a new cluster",
      damage.Text());
}

}  // namespace

raft::Error WithAccessAdvice(raft::Error error) {
  if (const size_t at = error.detail.find(kOtherLog); at != std::string::npos) {
    // The rest is advice for damaged files.
    error.detail.resize(at + kOtherLog.size());
    error.detail += ": check --id, --cluster-id and --data";
  } else if (IsUnreadable(error)) {
    error.detail +=
        ". If the device is down, bring it back. Otherwise copy the files with "
        "ddrescue, or what is recoverable with 'raftproof wal cut'";
  }
  return error;
}

raft::Error WithAdvice(const Flags& flags, raft::Error error) {
  if (error.code == raft::ErrorCode::kBadBytes && !flags.compatible)
    error.detail = AfterDamage(flags, error);
  if (error.detail.contains("force a new cluster") && IgnoresForce(flags))
    error.detail +=
        fmt::format(". Before a force, delete {}", ForcedPath(flags));
  return WithAccessAdvice(std::move(error));
}

}  // namespace kv

#include "raft/example/kv_server/server/advice.h"

#include <fmt/format.h>

#include <utility>

#include "raft/cluster/node/recovery.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/kv_server/server/disk.h"
#include "raft/example/kv_server/server/new_cluster.h"

namespace kv {
namespace {

using raft::ErrorCause;

// `error` ends with the advice to force a new cluster.
raft::Error WithForceAdvice(const Flags& flags, raft::Error error) {
  if (IgnoresForce(flags))
    error.detail +=
        fmt::format(". Before a force, delete {}", ForcedPath(flags));
  return error;
}

}  // namespace

raft::Error WithAccessAdvice(raft::Error error) {
  if (error.cause == ErrorCause::kForeignLog) {
    error.detail += ": check --id, --cluster-id and --data";
  } else if (error.cause == ErrorCause::kUnreadable) {
    error.detail +=
        ". If the device is down, bring it back. Otherwise copy the files with "
        "ddrescue, or what is recoverable with 'raftproof wal cut'";
  }
  return error;
}

raft::Error WithAdvice(const Flags& flags, raft::Error error) {
  if (error.code == raft::ErrorCode::kBadBytes &&
      error.cause != ErrorCause::kForeignLog && !flags.compatible) {
    raft::durable::PosixFileSystem files;
    const raft::Result<bool> repairs = raft::WouldRepairMember(
        files, DiskOptionsOf(flags, /*compatible=*/false), flags.id);
    if (repairs) {
      error.detail = fmt::format(
          "{}. Keep the files. If the other members {}; otherwise force a new "
          "cluster",
          error.Text(),
          *repairs ? "are a quorum, one start with --repair refills this one"
                   : "have a leader, replace the member");
      return WithForceAdvice(flags, std::move(error));
    }
    error = repairs.error();  // A refusal names the damage, too.
  }
  return error.cause == ErrorCause::kBeyondRepair
             ? WithForceAdvice(flags, std::move(error))
             : WithAccessAdvice(std::move(error));
}

}  // namespace kv

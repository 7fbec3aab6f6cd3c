// Keeps a copy of a member's directory from running beside the original.
//
// The copy would dial the addresses in its log, and the original's peers would
// take what it sends for a loss of their own data (docs/operations.md).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/example/kv_server/server/flags.h"

namespace kv {

// The file `addresses` lists the member's peer URL, and up to 8 earlier ones
// until the log has the current one.
class EarlierAddresses {
 public:
  // Precedes a restore or a force. `flags` outlives it.
  explicit EarlierAddresses(const Flags& flags);

  // Fails if a process has this directory's id at an earlier address, or at the
  // current one if the member listens elsewhere. It waits 2 s at most, queries
  // nobody after a restore or a force, and changes no file.
  raft::Result<void> CheckNoOriginalRuns(
      raft::http::Loop& loop, const std::shared_ptr<raft::http::Tls>& tls);
  // Follows a successful start.
  void Save(raft::Logger& logger) const;

 private:
  const Flags& flags_;
  const uint64_t directory_;  // 0: the directory is new, or has no ids.
  std::vector<std::string> stored_;
  std::vector<std::string> addresses_;  // The current one is first.
};

}  // namespace kv

// BoundedSessions: a second store that evicts client sessions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/world/output.h"
#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv/store.h"

namespace harness {

// Part of a replica's state machine. It applies every command and is in every
// snapshot, so all replicas must agree on it. Clients never see its results:
// after an eviction a retry takes effect twice, which is not linearizable.
class BoundedSessions {
 public:
  // Clients have the ids [1, clients]. REQUIRES: kept > 0.
  BoundedSessions(uint64_t kept, uint64_t clients)
      : kept_(kept), clients_(clients), store_(kept) {}

  // Adds the size of the table to `output.resources`.
  void Apply(const kv::Command& command, Output& output);

  std::string Save() const { return std::string(store_.Snapshot().view()); }
  // No bytes restore an empty store.
  raft::Result<void> Restore(std::string_view bytes);
  void AddTo(raft::Fingerprint& fingerprint) const {
    store_.AddTo(fingerprint);
  }

 private:
  uint64_t kept_;
  uint64_t clients_;
  kv::Store store_;
  // The last `kept_` clients with a new command since Restore, oldest first.
  std::vector<uint64_t> recent_;
};

}  // namespace harness

// Decides, before a write enters the log, whether there is room for it.
//
// A write that was proposed is always applied: members would diverge if each
// decided by its own disk or flags.
#pragma once

#include <cstdint>
#include <string_view>

#include "raft/cluster/node/glance.h"
#include "raft/cluster/node/node_options.h"
#include "raft/example/kv/command.h"

namespace kv {

// The largest quota without LogLoad::large_snapshots. The rest of a snapshot is
// for members and client sessions, and for writes that another leader admits.
inline constexpr uint64_t kQuotaBytesMax =
    raft::kSnapshotDataBytesMax - (128 << 20);
// The largest --quota-bytes.
inline constexpr uint64_t kNoQuota = uint64_t{1} << 60;

struct Quota {
  uint64_t bytes = kNoQuota;  // For the sum of PairBytes.
  // What each stored key takes off `bytes`, for its memory beyond PairBytes.
  uint64_t bytes_per_key = 0;
  friend bool operator==(const Quota&, const Quota&) = default;
};

// Returns the default quota of a process that may use `memory_bytes`.
Quota QuotaForMemory(uint64_t memory_bytes, bool compatible);

// Returns the quota that is in force for a store with `keys`. At least 1.
uint64_t EffectiveQuota(const Quota& quota, uint64_t keys,
                        const raft::LogLoad& load);

// Returns an upper bound of the bytes that a pair takes in a snapshot.
// `compatible`: in raftexample's JSON.
uint64_t PairBytes(std::string_view key, std::string_view value,
                   bool compatible);

bool IsDelete(Command::Kind kind);

// Returns an upper bound of the pairs' size once the log is applied, and then a
// command of `command_bytes`. `pair_bytes` is their size now.
uint64_t PairBytesAfter(uint64_t pair_bytes, const raft::LogLoad& load,
                        uint64_t command_bytes, bool compatible);

}  // namespace kv

// SentCall: one invocation of a node's method that ends with an Answer.
#pragma once

#include <cstddef>
#include <cstdint>

#include "harness/backends/causes/table.h"
#include "harness/backends/node/operations.h"
#include "raft/types.h"

namespace harness::node_sim {

struct SentCall {
  using Kind = causes::CallKind;

  Kind kind = Kind::kCommand;
  uint64_t id = 0;                 // The harness's number for it.
  Operation* operation = nullptr;  // Of a command or a read.
  raft::ConfChangeV2 change = {};
  raft::NodeId to = raft::kNone;
  uint64_t retries_left = 0;
  bool blocks = false;
  size_t committed_before = 0;     // Entries in the oracle's log at the call.
  size_t written_before = 0;       // See CallEntries::Answered.
  raft::Index applied_before = 0;  // By the node, at the call.
  uint64_t began_tick = 0;
  uint64_t began_action = 0;
  uint64_t deadline_ticks = 0;
  uint64_t ticks_seen = 0;  // By the loop, after it took the call.
  // For the table of causes. All are as at the call.
  causes::Facts::Time began_at = 0;
  uint64_t ticks_before = 0;  // Of the core.
  uint64_t drops_before = 0;  // By full links.
  raft::NodeId leader = raft::kNone;
  bool met_calls_max = false;
  bool taken = false;
  bool ended = false;

  // True if the node needs no peer for it.
  bool is_local() const {
    return kind == Kind::kLocalRead || kind == Kind::kCapture;
  }
};

}  // namespace harness::node_sim

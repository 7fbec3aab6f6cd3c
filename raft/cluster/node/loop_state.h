// Plain records that a Loop keeps.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raft/cluster/node/open_calls.h"
#include "raft/types.h"

namespace raft::loop_state {

using Question = std::pair<CallId, std::string>;

// Reads that were asked for together, and wait for one confirmation.
struct Reads {
  std::vector<Question> questions;
  uint64_t asked = 0;  // When, in ticks.
};

// A leadership transfer in progress.
struct Handover {
  NodeId to = kNone;
  CallId call = 0;
};

// What the core forgets of a peer, at each check of the quorum and when a
// snapshot has arrived, though the peer is still catching up.
struct Contact {
  uint64_t awaited_until = 0;  // In ticks: it was heard from lately.
  Index snapshot = 0;          // The end of the last one that it was sent.
};

// The tick at which something last happened, if it has.
struct LastTime {
  std::optional<uint64_t> tick = {};

  bool IsWithin(uint64_t ticks, uint64_t now) const {
    return tick && now - *tick < ticks;
  }
};

// What a node has seen of a peer. Each reader applies its own threshold. Leases
// and check-quorum belong to the core, and never read this.
struct PeerRecord {
  LastTime heard = {};    // Any message.
  LastTime moved = {};    // Bytes or entries have reached it.
  LastTime kept_up = {};  // It has reached `commit_to_reach`.
  Index commit_to_reach = 0;
  LastTime reported = {};  // Its condition, in a heartbeat response or vote.
  uint64_t condition = 0;
  // From its last heartbeat response.
  Index applied = 0;
  uint64_t bulk_report = 0;  // Its count of bytes plus 1; 0: it reports none.
  Index snapshot = 0;        // The end of the last one that it was sent.
  uint64_t snapshots = 0;    // Different ones, since it last caught up.
};

using PeerRecords = std::map<NodeId, PeerRecord>;

}  // namespace raft::loop_state

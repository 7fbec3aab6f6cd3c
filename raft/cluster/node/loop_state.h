// Plain records that a Loop keeps.
#pragma once

#include <cstdint>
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

}  // namespace raft::loop_state

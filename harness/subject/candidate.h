// Candidate: a variant of a failing run, and the edits that produce variants.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/action/action.h"
#include "harness/subject/protocol.h"
#include "raft/types.h"

namespace harness::subject {

// An action, with what it did when it last ran.
struct Step {
  Action action;
  bool silent = false;  // It changed no status, and sent and wrote nothing.
  bool on_leader = false;
};

struct Candidate {
  Cluster cluster;
  std::vector<Step> steps;
};

// The node that receives input from the action. kNone if it concerns only links
// or clients.
raft::NodeId ReceiverOf(const Action& action);

// Removes the steps [begin, end).
Candidate WithoutRange(const Candidate& candidate, size_t begin, size_t end);

// Removes a node and its actions, and renumbers the nodes above it.
// REQUIRES: it is a spare, or not the only voter.
Candidate WithoutNode(const Candidate& candidate, raft::NodeId node);

// Joins each run of a node's silent ticks, and the tick that ends it, into one
// action. The nodes receive the same requests as before.
Candidate WithMergedTicks(const Candidate& candidate);

// Removes the silent ticks of `node` (kNone: of all nodes), and turns its other
// ticks into timeouts and heartbeats, which tick for as long as needed.
Candidate WithTimeouts(const Candidate& candidate, raft::NodeId node);

// Keeps only the steps that can have influenced the nodes in `nodes`, a set
// with bit n for node n.
Candidate CausalPast(const Candidate& candidate, uint64_t nodes);

}  // namespace harness::subject

// Candidate: a variant of a failing run, and the edits that produce variants.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/backend/cluster.h"
#include "harness/trace/trace.h"
#include "harness/world/setup.h"
#include "raft/types.h"

namespace harness::minimize {

// An action, with what it did when it last ran.
struct Step {
  Action action;
  bool silent = false;  // It changed no status, and sent and wrote nothing.
  bool on_leader = false;
  uint64_t ticks = 0;  // That passed on its node, or on each node of a kRun.
};

struct Candidate {
  Cluster cluster;
  std::vector<Step> steps;
};

// The cluster and the actions of a trace.
Candidate CandidateOf(const Trace& trace);
// `trace` with the candidate's cluster and actions. The rest is left as it was.
Trace WithCandidate(Trace trace, const Candidate& candidate);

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

// Removes the timeout at `position`, and all messages of the next term in which
// its node sends one. Removes nothing if there is no such term.
Candidate WithoutElection(const Candidate& candidate, size_t position);

// Numbers the clients from 1, in the order of their first actions.
Candidate WithClientsRenumbered(const Candidate& candidate);

// Makes one random edit, which may leave a local minimum. REQUIRES: at least 2
// steps.
Candidate WithRandomEdit(const Candidate& candidate, uint64_t seed);

// The actions that could replace a step and are easier to read, the plainest
// first. Repeated replacement comes to an end.
std::vector<Action> PlainerActions(const Step& step, const Setup& setup);

// The same for a crash: it keeps the first few unsynced writes, instead of many
// or a scattered choice.
std::vector<Action> PlainerCrashes(const Step& step, const Setup& setup);

}  // namespace harness::minimize

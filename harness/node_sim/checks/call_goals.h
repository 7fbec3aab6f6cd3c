// CallGoals: the coverage goals of the clients' calls on one process of a node.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "harness/node_sim/backend/operations.h"
#include "harness/node_sim/backend/run_state.h"
#include "raft/cluster/node/answer.h"
#include "raft/types.h"

namespace harness::node_sim {

class CallGoals {
 public:
  // `run` outlives it.
  CallGoals(RunState& run, raft::NodeId node) : run_(run), node_(node) {}

  // From the clients.
  void Proposing(const Operation& command);
  // The node has taken the call without a task of its own on the loop.
  void JoinedBatch(const Operation& command);
  void Reading(const Operation& query);
  void Ended(const Operation& operation, const raft::Answer& answer);

  // From the node's loop, as in raft::Watcher.
  void Heard(const raft::Message& message);
  void Said(const raft::Message& message);
  void Wrote(std::span<const raft::Entry> entries);
  void Rested(bool leads, bool has_peers, bool transfers);

 private:
  struct Proposals {
    uint64_t open = 0;
    uint64_t unforwarded = 0;  // At least the calls that may still be sent.
  };

  RunState& run_;
  const raft::NodeId node_;
  bool leads_ = false;
  bool has_peers_ = false;
  bool transfers_ = false;
  uint64_t responses_ = 0;  // That could confirm a read.
  // The keys are numbers of operations.
  std::map<uint32_t, Proposals> proposals_;
  std::vector<uint32_t> ended_;  // Proposals, since the last round.
  std::set<uint32_t> batched_;
  std::map<uint32_t, uint64_t> responses_before_read_;  // Of a leader's reads.
};

}  // namespace harness::node_sim

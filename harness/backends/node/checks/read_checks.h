// ReadChecks: checks from the messages of one process of a node that its reads
// rest on a recent confirmation.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "harness/backends/node/operations.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sim_executor.h"
#include "raft/cluster/node/glance.h"
#include "raft/types.h"

namespace harness::node_sim {

class ReadChecks {
 public:
  // The references outlive it.
  ReadChecks(RunState& run, raft::NodeId node, SimExecutor& executor)
      : run_(run), node_(node), executor_(executor) {}

  // A node without a timer has taken `message` from its transport. It reads no
  // clock, so a read begins here and not when the loop runs.
  void DeliveredBetweenTicks(const raft::Message& message);

  // As in raft::Watcher.
  void Heard(const raft::Message& message);
  void Said(const raft::Message& message);
  void Rested(const raft::Glance& glance, const raft::ConfState& members);

  // The node's clock, in ticks.
  uint64_t now() const;
  // Reports a violation unless the node has had a peer's response or lease
  // promise, or was the only voter, since the tick `began` at which a read
  // began.
  void CheckReadContact(uint64_t began);
  // Reports a violation unless the node has led since `read` began, or has
  // received a confirmation that it can only have requested since then.
  void CheckReadConfirmation(const Operation& read);

 private:
  RunState& run_;
  const raft::NodeId node_;
  SimExecutor& executor_;
  bool is_alone_ = false;
  uint64_t contact_tick_ = 0;
  uint64_t promised_until_ = 0;  // The last tick of any peer's promise.
  std::map<uint64_t, uint64_t> read_ticks_;  // Of peers' reads, by context.
  std::vector<uint64_t> confirmed_ticks_;  // Of those confirmed in this round.
  bool leads_ = false;
  uint64_t confirmed_ = 0;  // The first so many operations may be confirmed.
};

}  // namespace harness::node_sim

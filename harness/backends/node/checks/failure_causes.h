// Describes a call of a node that has ended without success, for the table of
// causes.
#pragma once

#include <cstddef>

#include "harness/backends/causes/table.h"
#include "harness/backends/node/checks/fact_observer.h"
#include "harness/backends/node/run_state.h"
#include "harness/backends/node/sent_call.h"
#include "raft/cluster/node/answer.h"
#include "raft/types.h"

namespace harness::node_sim {

struct FailedCall {
  const RunState& run;
  raft::NodeId node = raft::kNone;
  const FactObserver& observer;  // It has just observed the node.
  const SentCall& call;
  const raft::Answer& answer;
  size_t entry_bytes = 0;  // Of a command or a change.
  // The application has called Stop, or a fault allows the node to stop.
  bool may_have_stopped = false;
};

causes::Evidence EvidenceOf(const FailedCall& failed);

// True if the call has met its deadline although no leader has changed and no
// link was full. The liveness phase forbids that once the cluster has
// converged.
bool IsUndisturbedTimeout(const FailedCall& failed);

}  // namespace harness::node_sim

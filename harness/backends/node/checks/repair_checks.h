// The invariant repaired_members_abstain.
#pragma once

#include "harness/backends/node/run_state.h"
#include "invariants/view.h"

namespace harness::node_sim {

// The node has started after a repair, in `term`. REQUIRES: its member still
// shows the old disk.
void CheckRepairedStart(RunState& run, raft::NodeId id, raft::Term term);

// REQUIRES: `step.sent` has the messages that the step has caused.
void CheckAbstention(RunState& run, const invariants::Step& step);

}  // namespace harness::node_sim

// The invariants repaired_members_abstain and repairs_need_a_quorum.
#pragma once

#include <string_view>

#include "harness/backends/node/run_state.h"
#include "invariants/view.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/driver.h"

namespace harness::node_sim {

// The node has started after a repair, in `term`. REQUIRES: its member still
// shows the old disk.
void CheckRepairedStart(RunState& run, raft::NodeId id, raft::Term term);

// Follows each round of a node's loop.
void NoteVoters(NodeMember& member, raft::NodeId id, raft::Index applied,
                const raft::ConfState& members);
// No worker of the node has a task, and its disk has room.
void NoteVotersAreStored(NodeMember& member, raft::NodeId id,
                         const raft::Driver& driver);
// The library has refused to repair a node whose identity file has `stored`.
void CheckRefusedRepair(RunState& run, raft::NodeId id,
                        const raft::IdentityRecord& stored,
                        std::string_view why);

// REQUIRES: `step.sent` has the messages that the step has caused.
void CheckAbstention(RunState& run, const invariants::Step& step);

}  // namespace harness::node_sim

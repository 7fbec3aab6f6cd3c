// Impostors: a second process starts with the id of a member, but with the
// wrong data. Each function tests that this is detected where it can be.
//
// An impostor exchanges single messages with a real node and is then discarded,
// so the cluster stays inside the fault model. A function returns false if no
// node could detect its impostor.
#pragma once

#include "harness/backends/node/process.h"
#include "harness/backends/node/run_state.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/types.h"

namespace harness::node_sim {

// Member `id` starts with an empty directory and meets the node of `peer`.
bool TestWipedMember(RunState& run, raft::NodeId id, Process& peer);

// Member `id` starts with `backup` and receives `heartbeat`.
bool TestRolledBackMember(RunState& run, raft::NodeId id,
                          const SimFileSystem& backup, const Packet& heartbeat);

// Member `id` of another cluster sends a heartbeat to the node of `peer`. That
// cluster has other initial members, or else another cluster id.
bool TestForeignMember(RunState& run, raft::NodeId id, Process& peer,
                       bool other_members);

// Starts a copy of the member on `files` and on its state at `position`. It
// must refuse to start, or bring that state up to date without a gap.
bool TestOlderState(RunState& run, raft::NodeId id, SimFileSystem files,
                    size_t position);

}  // namespace harness::node_sim

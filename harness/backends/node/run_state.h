// RunState: what the simulated nodes of one run share.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "harness/action/backend/backend.h"
#include "harness/action/host_parts.h"
#include "harness/backends/causes/facts.h"
#include "harness/backends/node/checks/call_entries.h"
#include "harness/backends/node/checks/change_promise.h"
#include "harness/backends/node/checks/log_checks.h"
#include "harness/backends/node/checks/oracle.h"
#include "harness/backends/node/events.h"
#include "harness/backends/node/node_member.h"
#include "harness/backends/node/operations.h"
#include "harness/backends/node/process.h"
#include "harness/backends/node/settings.h"
#include "harness/backends/node/volatile_logs.h"
#include "harness/backends/node/workload.h"
#include "harness/world/world.h"
#include "invariants/command_ledger.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace harness::node_sim {

using causes::Fact;
using causes::Facts;

struct RunState {
  // `used` outlives it.
  RunState(const Workload& used, const Cluster& cluster)
      : workload(used),
        settings(SettingsOf(cluster)),
        operations(used, cluster.setup.jitter_seed, cluster.settings.inputs,
                   settings.SendsEqualBytes()),
        oracle(used, operations, events),
        facts(cluster.setup.total()),
        log_checks(events),
        call_entries(operations, events) {
    events.SetCallsOnly(cluster.settings.calls_only);
  }

  void NoteSnapshot(raft::NodeId id, uint64_t bytes) {
    snapshot_bytes[id] = std::max(snapshot_bytes[id], bytes);
  }

  // True if the nodes run on a MemoryLog, which is then the workload's log.
  bool has_volatile_logs() const { return HasVolatileLogs(workload); }

  // REQUIRES: the action has touched the node.
  NodeMember& member(raft::NodeId id) const {
    return world->TouchAs<NodeMember>(id);
  }

  const Workload& workload;
  const Settings settings;
  // The world whose action runs, and its host.
  World* world = nullptr;
  Host* backend = nullptr;
  raft::Logger* logger = nullptr;
  Events events;
  invariants::CommandLedger ledger;
  Operations operations;
  Oracle oracle;
  Facts facts;
  LogChecks log_checks;
  CallEntries call_entries;
  ChangePromise promise;
  // All that were sent. The harness's network carries their positions.
  std::deque<Packet> packets;
  // Every entry that a node has written.
  std::map<std::pair<raft::Index, raft::Term>, raft::Entry> entries;
  // For the context of each MsgReadIndex, the number of operations that had
  // begun when it was first sent.
  std::map<uint64_t, uint64_t> read_requests;
  uint64_t changes = 0;                  // How many were proposed.
  std::map<raft::Index, bool> accepted;  // The results of Accepts.
  uint64_t calls = 0;                    // How many the clients have made.
  uint64_t begun = 0;  // All calls of a node, with retries and changes.
  uint64_t started_members = 0;  // Or instances without a node.
  bool healed = false;           // The liveness phase is running.
  // The largest snapshot that each node has written or restored. It outlives a
  // process, because a state on disk restarts without a Restore.
  std::map<raft::NodeId, uint64_t> snapshot_bytes;
  ChunkCounts chunks;
};

// Reports a violation if the history is not linearizable. Returns false if the
// checker could not decide within its budget. Increments `checked` unless the
// history is empty. REQUIRES: the workload has a model.
bool CheckHistory(RunState& run, uint64_t& checked);

}  // namespace harness::node_sim

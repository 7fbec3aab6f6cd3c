// The arguments and results of a scenario's steps. See docs/scenarios.md.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "harness/node_sim/simulation.h"
#include "raft/types.h"

namespace harness {

struct ClusterOptions {
  uint64_t nodes = 3;     // Voters, with the ids from 1.
  uint64_t learners = 0;  // The following ids.
  uint64_t spares = 0;    // The ids after those; they are not members yet.
  // `name=value`, as for `raftproof run --set`. `drive=node` selects
  // raft::Node.
  std::vector<std::string> set = {};
  // At most one of these: a state machine on raft::Nodes, or the shell command
  // of another Raft's adapter.
  std::optional<Workload> workload = std::nullopt;
  std::string subject = {};
  // The text of a trace, whose cluster replaces the first three fields.
  std::string recorded = {};
  std::string out = {};  // As in SimulationOptions.
};

// Selects messages. A field with its default matches all.
struct MessageFilter {
  raft::NodeId from = raft::kNone;
  raft::NodeId to = raft::kNone;
  std::optional<raft::MessageType> type = std::nullopt;
};

// The work of a node that a scenario can hold back.
enum class NodeWork : uint8_t { kLoop, kFsync, kApply, kSnapshot };

// These two belong to the cluster that returned them.
struct HoldId {
  size_t number = 0;
};
struct RequestId {
  size_t number = 0;
};

// Faults that last while the other nodes must make progress.
struct LastingFaults {
  std::vector<raft::NodeId> down = {};
  std::vector<raft::NodeId> isolated = {};
  std::vector<raft::NodeId> hung_disk = {};
  // Links, as (from, to). With any, the cluster only has to commit an entry.
  std::vector<std::pair<raft::NodeId, raft::NodeId>> cut = {};
};

struct FuzzOptions {
  uint64_t seed = 1;
  uint64_t runs = 200;
  uint64_t steps = 300;  // Random actions per run, before the liveness phase.
  // These are as in SimulationOptions.
  std::string vary = {};
  std::optional<double> watchdog_seconds = std::nullopt;
  bool allow_constant_results = false;
};

// The bounds of docs/model-checking.md, counted from the scenario's state.
struct ExploreBounds {
  uint64_t timeouts = 0;
  uint64_t beats = 0;
  uint64_t proposals = 0;
  uint64_t reads = 0;
  uint64_t crashes = 0;
  uint64_t deviations = 0;
  uint64_t depth = 0;
  std::vector<std::string> set = {};  // Other bounds, as `name=value`.
  uint64_t states_max = 200'000;  // A larger search is undecided. 0: no limit.
  // As in SimulationOptions.
  std::optional<double> watchdog_seconds = std::nullopt;
};

// A violation, or a step that cannot happen.
struct ScenarioFailure : std::runtime_error {
  using std::runtime_error::runtime_error;
};

}  // namespace harness

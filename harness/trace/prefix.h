// TracePrefix: the first actions of a trace, from which a search continues.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/trace/trace.h"
#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness {

struct TracePrefix {
  Trace trace;  // Only the backend, the cluster and the actions.
  World world;  // After them.
  raft::Term highest_term = 0;  // Of any node at any time.
  // How the actions ran differently from the recorded run, a line each.
  std::vector<std::string> warnings = {};
};

// Runs `step` actions of `trace`. Without `step`, it ends in the last state
// without a violation. kBadConfig if there is no such state or the run cannot
// continue from it. The backend's error is returned too.
raft::Result<TracePrefix> PrefixOf(const Trace& trace,
                                   std::optional<uint64_t> step);

}  // namespace harness

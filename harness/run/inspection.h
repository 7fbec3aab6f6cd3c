// Inspection: what `raftproof replay` shows or does at each action.
#pragma once

#include <cstdint>
#include <string>

#include "harness/trace/replay.h"

namespace harness {

struct InspectionOptions {
  bool verbose = false;
  bool fingerprints = false;
  bool log = false;
  uint64_t step = 0;  // The cluster is printed before and after this action.
  uint64_t breakpoint = 0;  // The debugger stops before this action.
};

// Replays the trace and prints what the options select. kBadConfig if they do
// not fit the trace, or a breakpoint has no debugger.
raft::Result<ReplayResult> Inspect(Trace trace,
                                   const InspectionOptions& options);

// The nodes with their queues, the open calls, and the network, a line each.
std::string DescribeState(const World& world);

}  // namespace harness

// The conformance suite for raft::LogStore. See docs/log-and-transport.md.
//
//   EXPECT_TRUE(harness::CheckLogStore(open));
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "harness/conformance/result.h"
#include "harness/node_sim/workload.h"
#include "raft/base/error.h"
#include "raft/cluster/node/log_store.h"
#include "raft/raw_node.h"

namespace harness {

// The suite's initial members. Only a store that is created with its initial
// members needs them, as DiskLog does.
std::vector<raft::Peer> LogCheckMembers();

// Opens the store, or creates it. Workload::open_log takes the same function.
using OpenLogStore =
    std::function<raft::Result<std::unique_ptr<raft::LogStore>>(
        const NodeStorage&, raft::Executor&)>;

struct LogCheckOptions {
  // For a store that makes its own system calls. It gets a new folder in
  // $TEST_TMPDIR, $TMPDIR or /tmp instead of a simulated file system.
  bool real_folder = false;
  uint64_t seed = 1;  // Of the first run. Later runs take the following seeds.
  uint64_t runs = 100;  // Of each check, with up to 5 crashes. At least 1.
  // With `real_folder`, the result is inconclusive if that folder does not show
  // which pages a power cut would lose. This lets it pass.
  bool may_skip_power_cuts = false;
};

// Issues random writes, snapshots and compactions, interrupts them, reopens the
// store, and compares it with a model. The store's workers must come from the
// given executor, which runs them on the caller's thread.
[[nodiscard]] ConformanceResult CheckLogStore(
    const OpenLogStore& open, const LogCheckOptions& options = {});

}  // namespace harness

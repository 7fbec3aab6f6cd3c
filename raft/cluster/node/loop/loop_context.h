// LoopContext: what the parts of a node's loop share.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "raft/base/error.h"
#include "raft/cluster/node/durable_state.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/loop_state.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/open_calls.h"
#include "raft/cluster/node/workers.h"
#include "raft/driver.h"

namespace raft {

// The loop owns all of these, and they outlive its parts.
struct LoopContext {
  const NodeOptions& options;
  Driver& driver;
  LogStore& log;
  const Workers& workers;
  OpenCalls& calls;
  const bool& stopped;
  const uint64_t& now;  // In ticks.
  std::function<void(const Error&)> halt;
  const DurableStart& durable;
  std::shared_ptr<loop_state::PeerRecords> peers =
      std::make_shared<loop_state::PeerRecords>();

  const Raft& core() const { return driver.node().core(); }
  bool state_on_disk() const { return durable.index.has_value(); }
  // True while the state is ahead of the driver, after a restart.
  bool replaying() const {
    return driver.applied() < durable.index.value_or(0);
  }
};

}  // namespace raft

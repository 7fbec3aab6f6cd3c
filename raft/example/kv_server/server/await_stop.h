// Stops a node, however long its threads take.
#pragma once

#include <chrono>

#include "raft/base/error.h"
#include "raft/base/logger.h"
#include "raft/cluster/node/node.h"

namespace kv {

// As Node::Stop, but a slow snapshot or disk is no failure, because the process
// cannot exit before those threads end. Logs a warning after each `timeout`,
// which is the node's NodeOptions::stop_timeout.
raft::Result<void> AwaitStop(raft::Node& node,
                             std::chrono::milliseconds timeout,
                             raft::Logger& logger);

}  // namespace kv

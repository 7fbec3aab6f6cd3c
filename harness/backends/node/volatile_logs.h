// Nodes that run on a MemoryLog. Such a node cannot restart, because it would
// be a wiped member.
#pragma once

#include <memory>

#include "harness/action/named/node_faults.h"
#include "harness/backends/node/workload.h"
#include "raft/cluster/node/log_store.h"
#include "raft/durable/disk_storage/start_disk.h"

namespace harness::node_sim {

// Returns `workload` with a MemoryLog as its own log.
Workload WithVolatileLogs(Workload workload);
bool HasVolatileLogs(const Workload& workload);

// Returns a MemoryLog that holds `birth`, which may be empty.
std::unique_ptr<raft::LogStore> NewVolatileLog(
    const raft::durable::DiskBirth& birth = {});

// True if the fault neither needs a disk nor ends the process.
bool SparesVolatileLog(NodeFault fault);

}  // namespace harness::node_sim

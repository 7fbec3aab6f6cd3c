#include "harness/backends/node/volatile_logs.h"

#include <utility>

#include "raft/cluster/node/memory_log.h"
#include "raft/storage/memory_storage.h"

namespace harness::node_sim {
namespace {

struct OpenVolatileLog {
  raft::Result<std::unique_ptr<raft::LogStore>> operator()(
      const NodeStorage& /*storage*/, raft::Executor& /*executor*/) const {
    return NewVolatileLog();
  }
};

}  // namespace

Workload WithVolatileLogs(Workload workload) {
  workload.open_log = OpenVolatileLog();
  return workload;
}

bool HasVolatileLogs(const Workload& workload) {
  return workload.open_log.target<OpenVolatileLog>() != nullptr;
}

std::unique_ptr<raft::LogStore> NewVolatileLog(
    const raft::durable::DiskBirth& birth) {
  raft::MemoryStorage storage;
  storage.Append(birth.entries);
  storage.SetHardState(birth.state);
  return std::make_unique<raft::MemoryLog>(std::move(storage));
}

bool SparesVolatileLog(NodeFault fault) {
  using enum NodeFault;
  return fault == kSnapshotError || fault == kPause || fault == kSlowApply ||
         fault == kSlowSnapshots || fault == kWipedCopy ||
         fault == kForeignMember || fault == kFalseLoss;
}

}  // namespace harness::node_sim

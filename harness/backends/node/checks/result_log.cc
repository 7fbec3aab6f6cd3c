#include "harness/backends/node/checks/result_log.h"

#include <algorithm>

#include "raft/base/payload.h"

namespace harness::node_sim {

void ResultLog::Add(const Operation& operation, std::string_view result) {
  const auto digest = static_cast<uint32_t>(raft::Payload(result).Hash());
  positions_.emplace(operation.number, results_.digests.size());
  results_.digests.push_back(digest);
  WorkloadCounts& counts = results_.counts;
  RequestCounts& kind = operation.is_query ? counts.queries : counts.commands;
  ++kind.count;
  kind.AddResult(digest);
  counts.largest.Include(
      {.command = operation.is_query ? 0 : operation.bytes.size(),
       .result = result.size()});
}

void ResultLog::AddSnapshot(uint64_t bytes) {
  ++results_.counts.snapshots;
  results_.counts.largest.Include({.snapshot = bytes});
}

void ResultLog::Name(const Operation& operation) {
  const auto found = positions_.find(operation.number);
  if (found == positions_.end()) return;
  results_.first_named = std::min(results_.first_named, found->second);
}

}  // namespace harness::node_sim

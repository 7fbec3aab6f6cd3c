// ResultLog: counts the calls of a run's state machines, and keeps a digest of
// each result.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

#include "harness/action/host_parts.h"
#include "harness/backends/node/operations.h"

namespace harness::node_sim {

class ResultLog {
 public:
  // The reference has returned `result` for the command or query.
  void Add(const Operation& operation, std::string_view result);
  void AddSnapshot(uint64_t bytes);
  void AddRestore() { ++results_.counts.restores; }
  // The run's violation names the operation.
  void Name(const Operation& operation);

  const ReturnedResults& results() const { return results_; }

 private:
  ReturnedResults results_;
  std::map<uint32_t, size_t> positions_;  // Of each operation's first digest.
};

}  // namespace harness::node_sim

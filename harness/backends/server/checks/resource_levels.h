// ResourceLevels: checks that each member's heap, connections, timers and files
// level off under a steady load.
//
// It compares a member's idle samples each time that the load so far has
// doubled. A leak then shows in every comparison, even in a buffer whose
// capacity doubles, and a cache that fills or a buffer that grows once does
// not.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/action/timeline.h"
#include "harness/backends/server/run.h"

namespace harness::server_sim {

class ResourceLevels {
 public:
  explicit ResourceLevels(Run& run);

  // The member is idle after a compaction.
  void Add(NodeId id, const Timeline::Sample& sample);
  // A counter of the member's events. A violation lists those that have
  // grown in every period, because one of them may leak.
  uint64_t& Counter(NodeId id, const std::string& name) {
    return counters_[id - 1][name];
  }
  // Ends a period. `requests` is the number of all so far. REQUIRES: each
  // member has a sample.
  void EndPeriod(uint64_t requests);
  // True if something has grown in every period but the first, and more periods
  // must show whether it levels off.
  bool IsInDoubt() const;

 private:
  static constexpr size_t kResources = 5;
  using Counters = std::vector<std::map<std::string, uint64_t>>;  // By id - 1.
  struct Period {
    uint64_t requests = 0;
    uint64_t allocations = 0;                              // See HeapLedger.
    std::vector<std::array<uint64_t, kResources>> levels;  // By id - 1.
    Counters counters;
  };

  bool HasAlwaysGrown(size_t member, size_t resource) const;
  std::string GrownCounters(size_t member) const;
  void Report(size_t member, size_t resource);

  Run& run_;
  Counters counters_;
  std::vector<Period> periods_;
};

}  // namespace harness::server_sim

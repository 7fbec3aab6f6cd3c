// WorkloadCounts: what a user's state machine did in some runs.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>

namespace harness {

// The largest of each kind, in bytes.
struct WorkloadSizes {
  uint64_t command = 0;
  uint64_t result = 0;
  uint64_t snapshot = 0;

  void Include(const WorkloadSizes& other) {
    command = std::max(command, other.command);
    result = std::max(result, other.result);
    snapshot = std::max(snapshot, other.snapshot);
  }
};

// The commands or the queries.
struct RequestCounts {
  // A long search stops counting distinct results here.
  static constexpr size_t kDistinctMax = 1000;

  uint64_t count = 0;
  std::set<uint32_t> results;  // Their digests.

  void AddResult(uint32_t digest) {
    if (results.size() < kDistinctMax) results.insert(digest);
  }
  void Add(const RequestCounts& other) {
    count += other.count;
    for (const uint32_t digest : other.results) AddResult(digest);
  }
};

struct WorkloadCounts {
  RequestCounts commands;  // Once for each entry, not for each replica.
  RequestCounts queries;
  uint64_t snapshots = 0;
  uint64_t restores = 0;
  WorkloadSizes largest;

  bool HasVaried() const {
    return commands.results.size() > 1 || queries.results.size() > 1;
  }
  void Add(const WorkloadCounts& other) {
    commands.Add(other.commands);
    queries.Add(other.queries);
    snapshots += other.snapshots;
    restores += other.restores;
    largest.Include(other.largest);
  }
};

}  // namespace harness

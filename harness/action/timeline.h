// What a backend with Capability::kVirtualTime records of a run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "raft/types.h"

namespace harness {

// Times are virtual milliseconds since the start of the run.
struct Timeline {
  enum class Kind : uint8_t { kAction, kFault, kObservation, kSnapshot, kLog };
  struct Event {
    uint64_t time_ms = 0;
    uint64_t action = 0;  // The number of the action that was running.
    Kind kind = Kind::kAction;
    raft::NodeId node = raft::kNone;
    std::string text;
  };
  struct Sample {
    uint64_t time_ms = 0;
    bool up = false;
    raft::Index applied = 0;
    uint64_t received_bytes = 0;  // From other members, since the start.
    // Only in `idle_samples`.
    uint64_t heap_bytes = 0;
    uint64_t heap_blocks = 0;
    uint64_t connections = 0;
    uint64_t timers = 0;
    uint64_t files = 0;
  };
  using Samples = std::vector<std::vector<Sample>>;  // By id - 1.

  // A client's request that has a part in the violation.
  struct Request {
    uint64_t sent_ms = 0;
    std::optional<uint64_t> ended_ms = std::nullopt;
    raft::NodeId node = raft::kNone;
    std::string text = {};  // The request, and what became of it.
  };

  std::vector<Event> events;
  std::vector<Request> requests_at_fault;
  Samples samples;
  Samples idle_samples;  // Of a soak test, each after a compaction.
};

// A figure of one run. Reports show the distribution for each name.
struct Measurement {
  std::string name;
  uint64_t value = 0;
};

}  // namespace harness

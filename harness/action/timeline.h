// What a backend with Capability::kVirtualTime records of a run.
#pragma once

#include <cstdint>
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
  };

  std::vector<Event> events;
  std::vector<std::vector<Sample>> samples;  // By id - 1.
};

// A figure of one run. Reports show the distribution for each name.
struct Measurement {
  std::string name;
  uint64_t value = 0;
};

}  // namespace harness

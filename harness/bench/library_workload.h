// What the library is measured by: nodes in one thread over memory storage,
// without logging, that do all there is to do after each round.
#pragma once

#include <cstdint>
#include <string>

#include "harness/bench/counters.h"

namespace harness {

struct Workload {
  enum class Round : uint8_t {
    kCommit,    // Proposals, each in its own append.
    kMerged,    // The same with merge_acknowledgements.
    kBatched,   // In one append: batch_appends.
    kTogether,  // As one proposal.
    kElection,
    kRead,
    kCopy,  // Of a leader with a log of ten entries.
  };

  Round round = Round::kCommit;
  uint64_t nodes = 3;
  uint64_t payload = 16;  // Bytes, at least 1.
  uint64_t batch = 1;     // Proposals of a round.
  bool coded = false;     // Messages are encoded and decoded on every hop.
};

std::string Name(const Workload& workload);

struct Measured {
  Reading before;
  Reading after;
};

// Panics unless all was done: of proposals every node must have applied the
// right count, with the right sum, up to the right index.
Measured Measure(const Workload& workload, uint64_t rounds);

}  // namespace harness

// Sets of nodes as masks, with bit n - 1 for node n, and draws from them.
#pragma once

#include <cstdint>

#include "harness/world/random.h"
#include "harness/world/world.h"

namespace harness {

// Returns 0 for kNone.
constexpr uint64_t NodeMask(raft::NodeId id) {
  return id == raft::kNone ? 0 : uint64_t{1} << (id - 1);
}

// The voters in the configuration of `id`; 0 if it is kNone or down.
uint64_t VoterMask(const World& world, raft::NodeId id);

// The leader with the highest term, or kNone.
raft::NodeId NewestLeader(const World& world);

// The nodes outside `voters` that may become voters.
uint64_t JoinerMask(const World& world, uint64_t voters);

// REQUIRES: `mask` is not empty.
raft::NodeId DrawFromMask(uint64_t mask, Random& random);

// Returns `side` with random voters from `allowed` added, until it has a
// majority of `voters` or none is left.
uint64_t GrowToMajority(uint64_t side, uint64_t voters, uint64_t allowed,
                        Random& random);

}  // namespace harness

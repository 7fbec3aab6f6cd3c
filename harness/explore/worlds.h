// Converts between whole worlds and the states of a search.
#pragma once

#include <cstdint>

#include "harness/explore/model.h"
#include "harness/explore/parts.h"
#include "harness/explore/state.h"
#include "harness/world/world.h"

namespace harness {

// The link's bit in RestPart::cut.
inline uint64_t LinkBit(raft::NodeId from, raft::NodeId to) {
  return uint64_t{1} << ((from - 1) * kMostNodes + to - 1);
}

World FirstWorld(const Model& model);
World WorldWithoutNetwork(const Model& model, const Parts& parts,
                          const State& state);
void FillNetwork(const Parts& parts, const State& state, Network& network);

Added AddNode(const World& world, raft::NodeId id, Parts& parts);
RestPart RestOf(const World& world, uint64_t cut);
// Replaces the nodes and the messages of `state`, and returns the cut links.
uint64_t AssignNodes(const World& world, Parts& parts, State& state);
// Replaces all of `state` but its used budgets.
void AssignWorld(const World& world, Parts& parts, State& state);

}  // namespace harness

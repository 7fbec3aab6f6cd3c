// Going round the nodes of a world.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/world/world.h"

namespace harness {

// The first node whose replica fits, from `start` on; nothing if none does.
// REQUIRES: the world knows `start`.
template <typename Fits>
std::optional<raft::NodeId> FirstFrom(raft::NodeId start, const World& world,
                                      const Fits& fits) {
  const uint64_t total = world.setup().total();
  raft::NodeId id = start;
  do {
    if (fits(world.member(id))) return id;
    id = id == total ? 1 : id + 1;
  } while (id != start);
  return std::nullopt;
}

}  // namespace harness

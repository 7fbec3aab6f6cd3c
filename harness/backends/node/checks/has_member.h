// The checks' own test of membership, which is independent of the library's.
#pragma once

#include <algorithm>

#include "raft/types.h"

namespace harness::node_sim {

// True if `id` is a voter of either half, or a learner.
inline bool HasMember(const raft::ConfState& members, raft::NodeId id) {
  return std::ranges::count(members.voters, id) > 0 ||
         std::ranges::count(members.voters_outgoing, id) > 0 ||
         std::ranges::count(members.learners, id) > 0;
}

}  // namespace harness::node_sim

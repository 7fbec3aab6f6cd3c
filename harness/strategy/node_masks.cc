#include "harness/strategy/node_masks.h"

#include <bit>

namespace harness {

uint64_t VoterMask(const World& world, raft::NodeId id) {
  if (id == raft::kNone || !world.member(id).up()) return 0;
  uint64_t mask = 0;
  for (const raft::NodeId voter :
       world.member(id).configuration().voters.All()) {
    mask |= NodeMask(voter);
  }
  return mask;
}

raft::NodeId NewestLeader(const World& world) {
  raft::NodeId newest = raft::kNone;
  raft::Term newest_term = 0;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (!world.member(id).leads()) continue;
    const raft::Term term = world.member(id).View().term;
    if (term < newest_term) continue;
    newest = id;
    newest_term = term;
  }
  return newest;
}

uint64_t JoinerMask(const World& world, uint64_t voters) {
  uint64_t mask = 0;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (world.MayJoin(id)) mask |= NodeMask(id);
  }
  return mask & ~voters;
}

raft::NodeId DrawFromMask(uint64_t mask, Random& random) {
  for (uint64_t skip = random.Below(std::popcount(mask)); skip > 0; --skip) {
    mask &= mask - 1;
  }
  return static_cast<raft::NodeId>(std::countr_zero(mask)) + 1;
}

uint64_t GrowToMajority(uint64_t side, uint64_t voters, uint64_t allowed,
                        Random& random) {
  while (2 * std::popcount(side & voters) <= std::popcount(voters) &&
         (voters & allowed & ~side) != 0) {
    side |= NodeMask(DrawFromMask(voters & allowed & ~side, random));
  }
  return side;
}

}  // namespace harness

#include "harness/strategy/novelty.h"

#include <algorithm>
#include <utility>

#include "harness/strategy/node_masks.h"
#include "invariants/view.h"
#include "raft/base/fingerprint.h"

namespace harness {
namespace {

// Distinguishes ahead, equal, behind by 1, and further behind.
uint64_t LagClass(uint64_t own, uint64_t leaders) {
  return own > leaders ? 3 : std::min<uint64_t>(leaders - own, 2);
}

// The events, and the node's state relative to the leader.
uint64_t AbstractState(const World& world, NodeEvents events,
                       raft::NodeId leader) {
  const Member& member = world.member(events.node);
  const invariants::NodeView own = member.View();
  raft::Fingerprint state;
  state.Add(events.events);
  state.Add(uint64_t{std::to_underlying(own.role)});
  if (leader != raft::kNone) {
    const invariants::NodeView other = world.member(leader).View();
    state.Add(LagClass(own.term, other.term));
    state.Add(LagClass(own.commit, other.commit));
    state.Add(uint64_t{member.configuration().voters ==
                       world.member(leader).configuration().voters});
  }
  return state.Get();
}

}  // namespace

Novelty::Novelty(const Setup& setup, Random random)
    : Scenario(setup, random), fault_one_in_(uint64_t{8} << random_.Below(3)) {}

void Novelty::Plan(const World& world) {
  const uint64_t draw = random_.Below(16);
  if (draw < 2 || NewestLeader(world) == raft::kNone) {
    steps_ = {{Operation::kHeal}, {Operation::kHeartbeat}, {Operation::kElect}};
  } else if (draw == 2) {
    steps_ = {{Operation::kSplit}, {Operation::kElect}};
    if (OneIn(4)) steps_.push_back({Operation::kEarlyChange});
  } else if (draw == 3) {
    steps_ = {{Operation::kLag}};
  } else if (draw == 4) {
    steps_ = {{Operation::kRelease}};
  } else {
    steps_ = {DrawRequest()};
    if (OneIn(3)) steps_.front().target = Target::kOldLeader;
  }
}

bool Novelty::ShouldFault(const World& world, NodeEvents events) {
  const uint64_t visits =
      ++visits_[AbstractState(world, events, NewestLeader(world))];
  constexpr uint64_t kVisitsMax = 1000;
  if (visits > kVisitsMax || !OneIn(fault_one_in_ * visits * visits)) {
    return false;
  }
  if (steps_.empty() && OneIn(2)) {
    steps_ = {{Operation::kSplit}, {Operation::kElect}};
  }
  return true;
}

}  // namespace harness

#include "harness/scenario/leader_finder.h"

#include <algorithm>

#include "harness/action/liveness/rounds.h"

namespace harness::scenario {

// A subject need not report its voters.
bool LeaderFinder::IsRemoved(raft::NodeId id) const {
  const Member& member = runner_.world().member(id);
  return !member.membership().voters.empty() &&
         !raft::Contains(member.membership().voters, id) &&
         !raft::Contains(member.membership().voters_outgoing, id);
}

bool LeaderFinder::AreLinked(raft::NodeId a, raft::NodeId b) const {
  const World& world = runner_.world();
  return world.Knows(b) && world.member(b).up() &&
         (a == b || (!world.network.IsCut(a, b) && !world.network.IsCut(b, a)));
}

bool LeaderFinder::ReachesQuorum(raft::NodeId id) const {
  const auto reaches_most = [&](const raft::IdList& voters) {
    const auto linked = std::ranges::count_if(
        voters, [&](raft::NodeId voter) { return AreLinked(id, voter); });
    return voters.empty() || 2 * static_cast<size_t>(linked) > voters.size();
  };
  const raft::ConfState& members = runner_.world().member(id).membership();
  return reaches_most(members.voters) && reaches_most(members.voters_outgoing);
}

// A subject need not report whom its nodes follow.
raft::NodeId LeaderFinder::Find() const {
  const World& world = runner_.world();
  if (!world.member(node_).up()) return raft::kNone;
  if (world.member(node_).leads()) return node_;
  bool reports_leaders = world.can(Capability::kLibrary);
  ForEachUp(world, [&](raft::NodeId id) {
    reports_leaders |= world.member(id).View().lead != raft::kNone;
  });
  for (raft::NodeId id = 1; world.Knows(id); ++id) {
    if (!AreLinked(node_, id) || !world.member(id).leads() || IsRemoved(id) ||
        (reports_leaders && world.member(node_).View().lead != id)) {
      continue;
    }
    if (ReachesQuorum(id) || !ReachesQuorum(node_)) return id;
  }
  return raft::kNone;
}

void LeaderFinder::Tick() {
  constexpr uint64_t kTimeoutsOfARemovedLeader = 4;
  const World& world = runner_.world();
  ForEachUp(world, [&](raft::NodeId id) {
    if (id == node_ || !world.member(id).leads() || !IsRemoved(id)) return;
    if (++removed_ticks_ >
        kTimeoutsOfARemovedLeader * world.setup().election_tick)
      runner_.Apply({.verb = Verb::kCrash, .node = id, .option = kKeepAll});
  });
}

}  // namespace harness::scenario

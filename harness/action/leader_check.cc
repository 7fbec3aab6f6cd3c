#include <exception>
#include <vector>

#include "harness/action/look_at.h"
#include "invariants/checks.h"

namespace harness {
namespace {

std::optional<invariants::Violation> CheckLeader(const World& world,
                                                 const DrivenMember& leader) {
  std::vector<invariants::PeerView> peers;
  leader.Peers(peers);
  for (invariants::PeerView& peer : peers) {
    if (!world.Knows(peer.id)) continue;
    peer.durable = world.driven(peer.id).Durable();
    peer.promises = world.driven(peer.id).Promises() || leader.clock_lags();
  }
  const raft::JointVoters& voters = leader.configuration().voters;
  invariants::Step step;
  step.node = leader.id();
  step.after = leader.View();
  step.peers = peers;
  step.holds_lease = leader.HoldsLease();
  step.voters = {voters.incoming.data(), voters.incoming.size()};
  step.voters_outgoing = {voters.outgoing.data(), voters.outgoing.size()};
  if (auto violation = invariants::MatchIsDurable(step, world.ghost)) {
    return violation;
  }
  return invariants::LeasesRestOnPromises(step, world.ghost);
}

}  // namespace

std::optional<invariants::Violation> CheckLeaders(const World& world) {
  if (!world.can(Capability::kLibrary)) return std::nullopt;
  try {
    for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
      const DrivenMember& replica = world.driven(id);
      if (!replica.up() || !replica.leads()) continue;
      if (auto violation = CheckLeader(world, replica)) return violation;
    }
  } catch (const std::exception& thrown) {
    return ThrownBetween(world, thrown.what(), "the inspection of the leaders");
  }
  return std::nullopt;
}

}  // namespace harness

// A snapshot is sent only to who was heard from since the last check of the
// quorum: it is large, and lost on others (etcd).
// That one is sent the leader's own state says; who was heard from, what was
// delivered (NodeMemory::heard).
#include <fmt/format.h>

#include "invariants/checks.h"
#include "invariants/remember.h"

namespace invariants {

std::optional<Violation> SnapshotsGoToActivePeers(const Step& step,
                                                  const Ghost& /*ghost*/) {
  for (const PeerView& peer : step.peers) {
    if (!peer.awaits_snapshot) continue;
    for (const PeerView& before : step.peers_before) {
      if (before.id != peer.id || before.awaits_snapshot ||
          (HeardBy(step) >> (peer.id & 63) & 1) != 0) {
        continue;
      }
      return Violation{
          "snapshots_go_to_active_peers",
          fmt::format("leader {} sent a snapshot to node {}, which has not "
                      "responded since the last quorum check",
                      step.node, peer.id),
          "inactive_peer"};
    }
  }
  return std::nullopt;
}

}  // namespace invariants

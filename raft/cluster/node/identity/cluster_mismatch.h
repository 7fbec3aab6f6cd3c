// Decides from the ids of two members whether they belong to one cluster.
#pragma once

#include <string>

#include "raft/transport/peer_identity.h"

namespace raft {

// True if the member's cluster was restored from a backup, or forced.
bool IsRecovered(const PeerIdentity& member);

// Returns why `own` must refuse `peer`, with advice for the operator. Empty if
// they may belong to one cluster.
std::string ClusterMismatch(const PeerIdentity& own, const PeerIdentity& peer);

}  // namespace raft

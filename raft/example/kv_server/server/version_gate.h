// VersionGate: refuses peers of an older release once the cluster has begun a
// format that they cannot read. Such a peer waits for its upgrade instead of
// stopping.
#pragma once

#include "raft/base/error.h"
#include "raft/example/kv_server/store/state_summary.h"
#include "raft/transport/peer_identity.h"
#include "raft/types.h"

namespace kv {

// Thread-safe.
class VersionGate final : public raft::IdentityGate {
 public:
  // Adds to the checks of the node's gate. Both arguments outlive its use.
  VersionGate(raft::IdentityGate& node, const StateSummary& summary)
      : node_(node), summary_(summary) {}

  raft::PeerIdentity IdentityFor(raft::NodeId to) const override {
    return node_.IdentityFor(to);
  }
  raft::Result<void> Check(const raft::PeerIdentity& peer) override;
  raft::Result<void> Admit(const raft::PeerIdentity& peer,
                           const raft::Message& message) override;

 private:
  bool IsTooOld(const raft::PeerIdentity& peer) const;

  raft::IdentityGate& node_;
  const StateSummary& summary_;
};

}  // namespace kv

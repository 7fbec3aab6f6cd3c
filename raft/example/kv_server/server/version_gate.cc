#include "raft/example/kv_server/server/version_gate.h"

#include "raft/example/kv_server/store/notices.h"

namespace kv {

// A removed member gets no entries, and must still learn of its removal.
bool VersionGate::IsTooOld(const raft::PeerIdentity& peer) const {
  return peer.version < summary_.format_version() &&
         !summary_.members().removed.contains(peer.from);
}

raft::Result<void> VersionGate::Check(const raft::PeerIdentity& peer) {
  raft::Result<void> checked = node_.Check(peer);
  if (!checked || !IsTooOld(peer)) return checked;
  return raft::Fail(raft::ErrorCode::kBadState, UpgradeAdvice(peer.from));
}

raft::Result<void> VersionGate::Admit(const raft::PeerIdentity& peer,
                                      const raft::Message& message) {
  return IsTooOld(peer) ? Check(peer) : node_.Admit(peer, message);
}

}  // namespace kv

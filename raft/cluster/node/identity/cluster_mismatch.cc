#include "raft/cluster/node/identity/cluster_mismatch.h"

#include <fmt/format.h>

#include <cstdint>
#include <string_view>

#include "raft/cluster/node/identity_record.h"

namespace raft {
namespace {

// True if both ids are known and differ.
bool Conflict(uint64_t a, uint64_t b) { return a != 0 && b != 0 && a != b; }

bool HasData(const PeerIdentity& member) {
  return member.log == LogUse::kUsed || member.history != 0 ||
         member.version == 0;
}

// Members of a cluster that release 0.3.0 created have no `founders`. A member
// of a recovered cluster stores that id before its first entry.
bool Predates(const PeerIdentity& member, const PeerIdentity& other) {
  return member.founders == 0 && HasData(member) && IsRecovered(other);
}

// The empty side is the only one that may be deleted without a loss.
std::string_view AdviceOnRecovery(const PeerIdentity& own,
                                  const PeerIdentity& peer) {
  if (IsRecovered(own) && IsRecovered(peer)) {
    return "Both members have data, from different restores or forced "
           "clusters. Keep both directories until you have chosen one";
  }
  if (IsRecovered(own)) {
    return HasData(peer)
               ? "This member has the restored or forced data, so keep its "
                 "directory. The peer has other data: stop it, keep its "
                 "directory too, and replace it"
               : "This member has the restored or forced data, so keep its "
                 "directory. The peer is empty: move its directory aside, and "
                 "restore the same backup there or add it as a new member";
  }
  return HasData(own)
             ? "The peer has the restored or forced data, so keep its "
               "directory. This member has other data: stop it, keep its "
               "directory too, and replace it"
             : "The peer has the restored or forced data, so keep its "
               "directory. This member is empty and starts no election: move "
               "its directory aside, and restore the same backup here or add "
               "it as a "
               "new member";
}

}  // namespace

// Release 0.4.0 marked a recovery only under an explicit cluster id, by a
// history id that follows from `founders`.
bool IsRecovered(const PeerIdentity& member) {
  return member.recovered ||
         (member.history != 0 && member.founders != 0 &&
          member.history == DerivedId("history", member.founders));
}

std::string ClusterMismatch(const PeerIdentity& own, const PeerIdentity& peer) {
  std::string cause;
  std::string_view advice =
      "Either a peer address is wrong, or a new member was started as an "
      "initial member; such a member must join from a new data directory. Keep "
      "its old one, which may hold writes";
  if (!own.joining && !peer.joining && peer.cluster != own.cluster) {
    cause = fmt::format(
        "it belongs to another cluster (its cluster id is {:#x}, this member's "
        "is {:#x})",
        peer.cluster, own.cluster);
  } else if (Conflict(peer.founders, own.founders)) {
    cause = "it belongs to another cluster (it has other initial members)";
  } else if (Conflict(peer.history, own.history)) {
    cause = fmt::format(
        "it belongs to another cluster with the same initial members (its "
        "history id is {:#x}, this member's is {:#x})",
        peer.history, own.history);
    advice =
        "The cluster was created again while a member kept its old data "
        "directory";
  } else if (peer.version == 0 && own.history != 0) {
    return "it sends no ids, so it belongs to another cluster, or has its "
           "identity checks off";
  } else if (Predates(own, peer) || Predates(peer, own)) {
    cause = "it belongs to another cluster with the same cluster id";
  } else {
    return {};
  }
  if (IsRecovered(own) || IsRecovered(peer)) {
    advice = AdviceOnRecovery(own, peer);
  }
  return fmt::format("{}. {}", cause, advice);
}

}  // namespace raft

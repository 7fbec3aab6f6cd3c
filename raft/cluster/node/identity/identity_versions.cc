// What an IdentityKeeper knows of the versions of the members.
#include <cstdint>
#include <map>
#include <mutex>
#include <vector>

#include "raft/cluster/node/identity_keeper.h"

namespace raft {

bool IdentityKeeper::HasAnnounced(NodeId id) const {
  const std::lock_guard lock(mutex_);
  return transport_cluster_.has_value() &&
         ContactOf(id).version >= kPeerVersionWithIds;
}

bool IdentityKeeper::AllAnnounced() const {
  const std::lock_guard lock(mutex_);
  return transport_cluster_.has_value() && !members_.empty() &&
         Unannounced().empty();
}

std::map<NodeId, uint64_t> IdentityKeeper::Versions() const {
  std::map<NodeId, uint64_t> versions;
  for (const NodeId id : members_) versions[id] = ContactOf(id).version;
  return versions;
}

}  // namespace raft

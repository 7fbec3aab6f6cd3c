// What an IdentityKeeper knows of the versions of the members.
#include <mutex>
#include <vector>

#include "raft/cluster/node/identity_keeper.h"

namespace raft {

bool IdentityKeeper::HasAnnounced(NodeId id) const {
  const std::lock_guard lock(mutex_);
  return transport_cluster_.has_value() &&
         ContactOf(id).version >= kPeerVersion;
}

bool IdentityKeeper::AllAnnounced() const {
  const std::lock_guard lock(mutex_);
  return transport_cluster_.has_value() && !members_.empty() &&
         Unannounced().empty();
}

}  // namespace raft

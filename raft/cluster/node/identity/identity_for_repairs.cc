// The facts that an IdentityKeeper stores for a repair.
#include <mutex>
#include <string>

#include "raft/cluster/node/identity_keeper.h"

namespace raft {

Term IdentityKeeper::term_bound() const {
  const std::lock_guard lock(mutex_);
  return record_.term_bound;
}

std::string IdentityKeeper::SetTermBound(Term bound) {
  const std::lock_guard lock(mutex_);
  record_.term_bound = bound;
  return EncodeIdentityRecord(record_);
}

// A restart and a refill apply older memberships again.
bool IdentityKeeper::StoreVoters(bool has_room) {
  const std::lock_guard lock(mutex_);
  const StoredVoters& stored = record_.voters;
  if (record_.term_bound == 0 || voters_.index <= stored.index ||
      (stored.index == 0 && !has_room))
    return false;
  unsaved_ |= stored.index == 0 || stored.incoming != voters_.incoming ||
              stored.outgoing != voters_.outgoing;
  record_.voters = voters_;
  return unsaved_;
}

Term IdentityKeeper::refilled() const {
  const std::lock_guard lock(mutex_);
  return record_.refilled;
}

void IdentityKeeper::SetRefilled() {
  const std::lock_guard lock(mutex_);
  if (record_.refilled >= record_.term_floor) return;
  record_.refilled = record_.term_floor;
  unsaved_ = true;
}

}  // namespace raft

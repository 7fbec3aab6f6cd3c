// What an IdentityKeeper knows of refused membership changes.
#include <algorithm>
#include <cstddef>
#include <mutex>

#include "raft/base/check.h"
#include "raft/cluster/node/identity_keeper.h"

namespace raft {

// Some compacted refusals stay, because a start may use an older snapshot.
void IdentityKeeper::AddRefusedChange(Index index, Index first) {
  constexpr size_t kRefusedChangesKept = 256;
  const std::lock_guard lock(mutex_);
  RAFT_CHECK(record_.state_on_disk.has_value(),
             "cannot record the refusal at index {} without a state on disk",
             index);
  auto& [since, indexes] = *record_.state_on_disk;
  indexes.insert(index);
  while (indexes.size() > kRefusedChangesKept && *indexes.begin() < first) {
    since = std::max(since, *indexes.begin());
    indexes.erase(indexes.begin());
  }
  unsaved_ = true;
}

bool IdentityKeeper::IsRefusedChange(Index index) const {
  const std::lock_guard lock(mutex_);
  return record_.state_on_disk &&
         record_.state_on_disk->indexes.contains(index);
}

}  // namespace raft

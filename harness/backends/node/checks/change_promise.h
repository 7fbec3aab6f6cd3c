// ChangePromise: what the membership changes that have returned promise to the
// liveness phase. A quorum of the new voters alone can elect a leader, until a
// later change may have taken effect.
#pragma once

#include <algorithm>
#include <memory>
#include <utility>

#include "raft/types.h"

namespace harness::node_sim {

class ChangePromise {
 public:
  // A node has written `entry`. An empty change only ends a joint membership.
  void Wrote(const raft::Entry& entry) {
    if (entry.type != raft::EntryType::kNormal && !entry.data.empty())
      last_change_ = std::max(last_change_, entry.index);
  }

  // A call has returned for the change at `index`, which has led to `members`.
  // A membership that stays joint has no promise.
  void Returned(raft::Index index, raft::ConfState members) {
    if (index < index_ ||
        (!members.voters_outgoing.empty() && !members.auto_leave)) {
      return;
    }
    index_ = index;
    members_ = std::make_shared<const raft::ConfState>(
        raft::ConfState{.voters = std::move(members.voters)});
  }

  // Has only the voters. Null if nothing is promised.
  std::shared_ptr<const raft::ConfState> members() const {
    return last_change_ <= index_ ? members_ : nullptr;
  }

 private:
  raft::Index last_change_ = 0;
  raft::Index index_ = 0;
  std::shared_ptr<const raft::ConfState> members_;
};

}  // namespace harness::node_sim

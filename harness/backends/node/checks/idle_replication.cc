#include "harness/backends/node/checks/idle_replication.h"

#include <algorithm>

#include "harness/backends/node/checks/has_member.h"

namespace harness::node_sim {

void IdleReplication::OnSent(const raft::Message& message) {
  const bool is_snapshot = message.type == raft::MessageType::kSnap;
  if (!is_snapshot &&
      (message.type != raft::MessageType::kApp || message.entries.empty())) {
    return;
  }
  Follower& follower = followers_[message.to];
  if (follower.term != message.term) follower = {.term = message.term};
  follower.sent =
      is_snapshot ? message.snapshot->index : message.entries.back().index;
}

void IdleReplication::OnReceived(const raft::Message& message) {
  if (message.type != raft::MessageType::kAppResp || message.reject) return;
  const auto found = followers_.find(message.from);
  if (found == followers_.end() || found->second.term != message.term) return;
  found->second.acknowledged =
      std::max(found->second.acknowledged, message.index);
}

// A follower that needs compacted entries may wait for a new snapshot.
void IdleReplication::CheckIdle(const invariants::NodeView& view,
                                const raft::ConfState& members) const {
  if (view.role != raft::Role::kLeader) return;
  for (const auto& [id, follower] : followers_) {
    const raft::Index needed = follower.acknowledged + 1;
    if (follower.term != view.term || follower.sent >= needed ||
        needed < view.first_index || needed > view.last_index ||
        !HasMember(members, id)) {
      continue;
    }
    events_.Violate("progress", "node.idle_replication",
                    "leader {} is idle with last index {}, but has sent node "
                    "{} no entry after index {}, which that node has "
                    "acknowledged",
                    node_, view.last_index, id, follower.acknowledged);
  }
}

}  // namespace harness::node_sim

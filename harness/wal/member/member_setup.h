// MemberSetup: the options of a member, which last for its whole life.
#pragma once

#include <cstdint>

#include "harness/wal/member/text_machine.h"
#include "harness/world/random.h"
#include "raft/cluster/node/node_options.h"
#include "raft/durable/disk_storage/disk_storage.h"

namespace harness::member {

inline constexpr raft::NodeId kId = 1;
inline constexpr uint64_t kTransportCluster = 7;  // Its cluster id.

struct MemberSetup {
  raft::NodeOptions node;
  raft::durable::DiskOptions disk;  // Its directories change with each restore.
  TextMachine::Form form;

  bool has_ids() const {
    return node.identity != raft::IdentityMode::kOff && !node.old_changes;
  }
};

// Leaves the directories empty.
MemberSetup DrawMemberSetup(Random random);

}  // namespace harness::member

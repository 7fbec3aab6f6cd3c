#include "harness/backends/node/checks/log_checks.h"

#include <algorithm>

#include "harness/backends/node/checks/has_member.h"
#include "invariants/milestones.h"
#include "raft/transport/peer_identity.h"

namespace harness::node_sim {

void LogChecks::HandedOut(const raft::Batch& batch) {
  for (const raft::Entry& entry : batch.entries) {
    if (entry.index <= followed_) continue;
    followed_ = entry.index;
    if (entry.type != raft::EntryType::kNormal) {
      std::erase_if(published_, [&](const auto& one) {
        return !HasMember(batch.members, one.first);
      });
    } else if (!raft::IsLibraryEntry(entry.data.view())) {
      continue;
    } else if (const auto ids = raft::DecodeRegistryEntry(entry.data.view())) {
      for (const auto& [id, directory] : ids->directories) {
        if (!HasMember(batch.members, id)) continue;
        published_.insert({id, {.id = directory.id, .index = entry.index}});
      }
    }
  }
}

void LogChecks::Installing(raft::Index last, raft::Index snapshot) {
  if (std::ranges::any_of(published_, [&](const auto& one) {
        return one.second.index > last && one.second.index <= snapshot;
      })) {
    events_.Reach(invariants::Milestone::kIdsLearnedFromSnapshot);
  }
}

void LogChecks::CheckIds(const Process& process, raft::Index applied) {
  for (const auto& [id, directory] : published_) {
    if (directory.index > applied) continue;
    const raft::PeerIdentity known = process.IdentityFor(id);
    if (known.receiver_directory == directory.id) continue;
    events_.Violate(kLostMembersStop, "id_unknown",
                    "node {} has applied index {}, but does not know the "
                    "directory id of node {} that entry {} published, so it "
                    "cannot detect a wipe",
                    known.from, applied, id, directory.index);
  }
}

}  // namespace harness::node_sim

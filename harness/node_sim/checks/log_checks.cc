#include "harness/node_sim/checks/log_checks.h"

#include <algorithm>

#include "invariants/milestones.h"
#include "raft/transport/peer_identity.h"

namespace harness::node_sim {
namespace {

bool HasMember(const raft::ConfState& members, raft::NodeId id) {
  return std::ranges::count(members.voters, id) > 0 ||
         std::ranges::count(members.voters_outgoing, id) > 0 ||
         std::ranges::count(members.learners, id) > 0;
}

}  // namespace

void LogChecks::Proposing(const Operation& command, bool counts_entries) {
  Copies& copies = copies_[command.number];
  copies.counts_entries = counts_entries;
  ++copies.calls;
}

// The network may delay the first message, so both can reach a leader.
void LogChecks::Said(raft::NodeId node, const raft::Message& message) {
  if (message.type != raft::MessageType::kProp || message.from != node) return;
  for (const raft::Entry& entry : message.entries) {
    if (entry.type != raft::EntryType::kNormal) continue;
    const Operation* const command = operations_.Unwrap(entry.data.view());
    if (command == nullptr) continue;
    Copies& copies = copies_[command->number];
    if (copies.calls == 0 || ++copies.forwarded <= copies.calls) continue;
    events_.Violate("only_calls_are_applied", "node.forwarded_twice",
                    "node {} forwards {} again without a new call of Propose, "
                    "so one call can enter the log twice",
                    node, operations_.Describe(*command));
  }
}

void LogChecks::CountEntry(raft::NodeId node, const raft::Entry& entry) {
  const Operation* const command = operations_.Unwrap(entry.data.view());
  if (command == nullptr) return;
  Copies& copies = copies_[command->number];
  // The ledger reports a command of which every call was refused.
  if (!copies.counts_entries ||
      ++copies.committed <= std::max<uint64_t>(command->unrefused_calls, 1)) {
    return;
  }
  events_.Violate("only_calls_are_applied", "node.more_copies_than_calls",
                  "node {} commits copy {} of {} at index {}, but nodes "
                  "accepted only {} of its calls, and the network duplicates "
                  "nothing",
                  node, copies.committed, operations_.Describe(*command),
                  entry.index, command->unrefused_calls);
}

void LogChecks::HandedOut(raft::NodeId node, const raft::Batch& batch) {
  for (const raft::Entry& entry : batch.entries) {
    if (entry.index <= followed_) continue;
    followed_ = entry.index;
    if (entry.type != raft::EntryType::kNormal) {
      std::erase_if(published_, [&](const auto& one) {
        return !HasMember(batch.members, one.first);
      });
    } else if (!raft::IsLibraryEntry(entry.data.view())) {
      CountEntry(node, entry);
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

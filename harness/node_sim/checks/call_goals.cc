#include "harness/node_sim/checks/call_goals.h"

#include <algorithm>
#include <cstddef>

#include "invariants/milestones.h"

namespace harness::node_sim {

using invariants::Milestone;

void CallGoals::Proposing(const Operation& command) {
  Proposals& calls = proposals_[command.number];
  ++calls.open;
  ++calls.unforwarded;
}

void CallGoals::JoinedBatch(const Operation& command) {
  if (leads_) batched_.insert(command.number);
}

void CallGoals::Reading(const Operation& query) {
  if (leads_) responses_before_read_[query.number] = responses_;
}

void CallGoals::Ended(const Operation& operation, const raft::Answer& answer) {
  if (!operation.is_query) {
    batched_.erase(operation.number);
    ended_.push_back(operation.number);
    if (answer.reason == raft::Reason::kNoSpace) {
      run_.events.Reach(Milestone::kProposalRefusedForSpace);
    }
    // A transfer of leadership gives the same refusal.
    if (leads_ && !transfers_ && answer.reason == raft::Reason::kBusy &&
        run_.settings.setup.Of(node_).max_uncommitted_size != 0 &&
        answer.detail.contains("uncommitted")) {
      run_.events.Reach(Milestone::kProposalTooLarge);
    }
    return;
  }
  const auto read = responses_before_read_.extract(operation.number);
  if (read.empty() || answer.outcome != raft::Outcome::kApplied ||
      !has_peers_) {
    return;
  }
  const bool has_leases = run_.settings.setup.lease_reads != 0;
  const bool had_response = read.mapped() != responses_;
  if (has_leases && !had_response) run_.events.Reach(Milestone::kReadByLease);
  if (!has_leases && had_response) run_.events.Reach(Milestone::kReadByQuorum);
}

void CallGoals::Heard(const raft::Message& message) {
  if (message.type == raft::MessageType::kHeartbeatResp) ++responses_;
}

// Each call accounts for one message.
void CallGoals::Said(const raft::Message& message) {
  if (message.type != raft::MessageType::kProp || message.from != node_) return;
  for (const raft::Entry& entry : message.entries) {
    if (entry.type != raft::EntryType::kNormal) continue;
    const Operation* const command = run_.operations.Unwrap(entry.data.view());
    if (command == nullptr) continue;
    uint64_t& calls = proposals_[command->number].unforwarded;
    if (calls == 0) {
      run_.events.Reach(Milestone::kProposalForwardedAgain);
    } else {
      --calls;
    }
  }
}

void CallGoals::Wrote(std::span<const raft::Entry> entries) {
  if (batched_.empty() || entries.size() < 2) return;
  size_t joined = 0;
  for (const raft::Entry& entry : entries) {
    const Operation* const command = run_.operations.Unwrap(entry.data.view());
    if (command != nullptr) joined += batched_.erase(command->number);
  }
  if (joined > 0) run_.events.Reach(Milestone::kProposalsBatched);
}

void CallGoals::Rested(bool leads, bool has_peers, bool transfers) {
  // A call may end in the round that still forwards it.
  for (const uint32_t number : ended_) {
    Proposals& calls = proposals_[number];
    calls.unforwarded = std::min(calls.unforwarded, --calls.open);
  }
  ended_.clear();
  leads_ = leads;
  has_peers_ = has_peers;
  transfers_ = transfers;
  if (leads) return;
  batched_.clear();
  responses_before_read_.clear();
}

}  // namespace harness::node_sim

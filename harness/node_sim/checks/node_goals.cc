#include "harness/node_sim/checks/node_goals.h"

#include <algorithm>
#include <utility>

#include "harness/action/delivered.h"
#include "invariants/milestones.h"
#include "invariants/view.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/wire/encoded_size.h"

namespace harness::node_sim {

using invariants::Milestone;
using raft::MessageType;

void CountCommitted(RunState& run) {
  const CommittedLog& log = run.oracle.log();
  for (; run.counted < log.size(); ++run.counted) {
    const Committed& committed = log[run.counted];
    if (committed.is_repeat) run.events.Reach(Milestone::kCommandRepeated);
    if (committed.change && !committed.change->made) {
      run.events.Reach(Milestone::kChangeRefused);
    }
  }
}

void NodeGoals::Began(const raft::Storage& log) {
  next_.Began(log);
  log_ = &log;
}

void NodeGoals::Heard(const raft::Message& message) {
  next_.Heard(message);
  calls_.Heard(message);
  switch (message.type) {
    case MessageType::kVote:
    case MessageType::kPreVote:
      if (message.term > term_ && soft_state_.lead != raft::kNone) {
        unanswered_candidates_ |= uint64_t{1} << message.from;
      }
      return;
    case MessageType::kVoteResp:
    case MessageType::kPreVoteResp:
      return HeardVote(message);
    case MessageType::kHeartbeatResp:
      if (soft_state_.role == raft::Role::kLeader && message.reject_hint != 0 &&
          message.reject_hint < election_timeout_) {
        events_.Reach(Milestone::kLeaseLimited);
      }
      return;
    case MessageType::kSnap:
      if (message.snapshot != nullptr && message.term >= term_ &&
          message.snapshot->index <= commit_) {
        events_.Reach(Milestone::kSnapshotRefused);
      }
      return;
    default:
      return;
  }
}

void NodeGoals::HeardVote(const raft::Message& response) {
  const invariants::Delivered facts = FactsOf(response);
  if (facts.claimed && facts.claimed->index > commit_) {
    claimed_ = facts.claimed->index;
  }
  if (!facts.voted_log || response.term != term_ ||
      soft_state_.role != raft::Role::kCandidate) {
    return;
  }
  const raft::Index last = log_->LastIndex();
  if (*facts.voted_log != raft::EntryId{log_->TermAt(last).value_or(0), last}) {
    events_.Reach(Milestone::kVoteForAnotherLog);
  }
}

void NodeGoals::Said(const raft::Message& message) {
  // A message that has room for less than this takes no further entry.
  constexpr uint64_t kEntryBytesMin = 4;
  next_.Said(message);
  calls_.Said(message);
  if (message.type == MessageType::kVoteResp ||
      message.type == MessageType::kPreVoteResp) {
    unanswered_candidates_ &= ~(uint64_t{1} << message.to);
  }
  const std::span entries(message.entries.data(), message.entries.size());
  if (message.type == MessageType::kApp && !entries.empty() &&
      entries.back().index < log_->LastIndex() &&
      raft::wire::EncodedSize(entries) + kEntryBytesMin >
          setup_.max_size_per_message) {
    events_.Reach(Milestone::kMessageSizeLimited);
  }
}

void NodeGoals::Wrote(const raft::SnapshotPtr& snapshot,
                      std::span<const raft::Entry> entries,
                      const raft::HardState* hard_state) {
  next_.Wrote(snapshot, entries, hard_state);
  calls_.Wrote(entries);
  if (snapshot != nullptr) {
    events_.Reach(Milestone::kSnapshotInstalled);
    if (log_->LastIndex() == 0) events_.Reach(Milestone::kNodeJoined);
    chunks_.Installed(snapshot->index);
  }
  wrote_entries_ |= !entries.empty();
  for (const raft::Entry& entry : entries) {
    if (entry.type == raft::EntryType::kNormal &&
        raft::IsLibraryEntry(entry.data.view())) {
      ids_entry_ = {.term = entry.term, .index = entry.index};
    }
  }
}

void NodeGoals::Rested(const raft::Glance& glance,
                       const raft::ConfState& members) {
  next_.Rested(glance, members);
  chunks_.Committed(glance.commit);
  // A node that follows a leader may have learned the index from that leader.
  if (claimed_ != 0 && glance.commit >= claimed_ &&
      glance.soft_state.lead == raft::kNone) {
    events_.Reach(Milestone::kCommitClaimHeard);
  }
  const bool limits_applying =
      setup_.max_committed_size != 0 ||
      setup_.max_size_per_message < Setup().max_size_per_message;
  if (limits_applying && applied_ != 0 && glance.applied > applied_ &&
      glance.applied < commit_) {
    events_.Reach(Milestone::kApplicationPaged);
  }
  if (glance.soft_state.role == raft::Role::kLeader &&
      glance.term == ids_entry_.term && glance.applied >= ids_entry_.index) {
    ids_entry_ = {};
    events_.Reach(Milestone::kIdsPublished);
  }
  if (std::exchange(wrote_entries_, false) && unsynced_term_ == 0) {
    unsynced_term_ = glance.term;
  }
  claimed_ = 0;
  term_ = glance.term;
  soft_state_ = glance.soft_state;
  commit_ = glance.commit;
  applied_ = glance.applied;
  reports_disk_ = glance.complaint.contains("the disk of this member");
}

void NodeGoals::Stepped(const raft::Status& before, const raft::Status& after) {
  const bool leads = after.soft_state.role == raft::Role::kLeader;
  const bool transfers = after.lead_transferee != raft::kNone;
  calls_.Rested(leads, after.configuration.voters.incoming.size() > 1,
                transfers);
  if (transfers && before.lead_transferee == raft::kNone && reports_disk_) {
    events_.Reach(Milestone::kSickLeaderYielded);
  }
  if (leads && !transfers && before.lead_transferee != raft::kNone &&
      before.hard_state.term == after.hard_state.term) {
    events_.Reach(Milestone::kTransferAborted);
  }
  for (const auto& [id, progress] : after.progress) {
    if (progress.inflights.count() >= setup_.max_inflight) {
      events_.Reach(Milestone::kInflightsFull);
    }
    if (setup_.max_inflight_bytes != 0 &&
        progress.inflights.bytes() >= setup_.max_inflight_bytes) {
      events_.Reach(Milestone::kInflightsFullOfBytes);
    }
  }
}

void NodeGoals::Synced() {
  const raft::Term written = std::exchange(unsynced_term_, 0);
  if (written != 0 && written < term_) {
    events_.Reach(Milestone::kOlderWriteIgnored);
  }
}

void NodeGoals::Idle() {
  if (std::exchange(unanswered_candidates_, 0) != 0) {
    events_.Reach(Milestone::kVoteIgnored);
  }
}

}  // namespace harness::node_sim

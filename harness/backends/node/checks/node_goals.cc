#include "harness/backends/node/checks/node_goals.h"

#include <algorithm>
#include <array>
#include <utility>

#include "invariants/milestones.h"
#include "raft/cluster/node/identity_record.h"

namespace harness::node_sim {

using invariants::Milestone;

void ChunkGoals::Sent(const raft::Message& message, raft::Index newest) {
  if (const auto reply = raft::ChunkReplyIn(message)) {
    if (reply->kind == raft::ChunkReply::Kind::kDamaged) {
      events_.Reach(Milestone::kChunksDamaged);
    }
    if (reply->kind != raft::ChunkReply::Kind::kContinue) {
      incoming_.reset();
    } else if (reply->next_offset > 0) {
      incoming_ = {.term = reply->term, .index = reply->index};
    }
    return;
  }
  if (message.type != raft::MessageType::kSnap) return;
  const auto chunk = raft::ChunkIn(message);
  if (!chunk) return;
  if (chunk->id.end.index < newest) {
    events_.Reach(Milestone::kChunksMetNewerSnapshot);
  }
  Outgoing& last = outgoing_[message.to];
  if (last.id == chunk->id && chunk->offset > last.end) {
    events_.Reach(Milestone::kChunksResumed);
  }
  last = {.id = chunk->id, .end = chunk->offset + chunk->bytes.size()};
}

void ChunkGoals::Received(const raft::Message& message) {
  using enum raft::MessageType;
  const bool is_from_leader = message.type == kApp ||
                              message.type == kHeartbeat ||
                              message.type == kSnap;
  if (!incoming_ || !is_from_leader || message.term <= incoming_->term) return;
  incoming_.reset();
  events_.Reach(Milestone::kChunksMetNewLeader);
}

void ChunkGoals::Installed(raft::Index snapshot) {
  if (incoming_ && incoming_->index == snapshot) {
    events_.Reach(Milestone::kChunksFinished);
    finished_ = snapshot;
  }
  Committed(snapshot);
}

void ChunkGoals::Committed(raft::Index commit) {
  if (incoming_ && incoming_->index <= commit) incoming_.reset();
}

void ChunkGoals::WentDown(const Member& member, bool power_cut) {
  lost_power_ |= power_cut;
  for (const auto& [to, last] : std::exchange(outgoing_, {})) {
    if (last.end < last.id.file_bytes && member.AwaitsSnapshot(to)) {
      events_.Reach(Milestone::kChunksLostSender);
    }
  }
}

void ChunkGoals::Restarted(raft::Index loaded) {
  if (std::exchange(lost_power_, false) && loaded != 0 && loaded == finished_) {
    events_.Reach(Milestone::kChunksSurvivedPowerCut);
  }
  if (incoming_) events_.Reach(Milestone::kChunksMetRestart);
  incoming_.reset();
  finished_ = 0;
}

void NodeGoals::Proposing(const Operation& command) {
  Proposals& calls = proposals_[command.sent_as];
  ++calls.open;
  ++calls.unforwarded;
}

void NodeGoals::JoinedBatch(const Operation& command) {
  if (member().leads()) batched_.insert(command.sent_as);
}

void NodeGoals::Ended(const Operation& operation, const raft::Answer& answer) {
  Events& events = run_.events;
  const invariants::NodeView view = member().View();
  const bool refused = answer.outcome == raft::Outcome::kRefused;
  if (operation.is_query) {
    if (refused) events.Reach(Milestone::kReadRefused);
    if (answer.outcome != raft::Outcome::kApplied) return;
    events.Reach(Milestone::kReadAnswered);
    if (!member().leads()) events.Reach(Milestone::kReadForwarded);
    return;
  }
  batched_.erase(operation.sent_as);
  ended_.push_back(operation.sent_as);
  if (refused) events.Reach(Milestone::kProposalDropped);
  if (answer.reason == raft::Reason::kNoSpace) {
    events.Reach(Milestone::kProposalRefusedForSpace);
  }
  // A transfer of leadership and too many calls give the same reason.
  const uint64_t limit = member().setup().max_uncommitted_size;
  if (answer.reason == raft::Reason::kBusy && member().leads() &&
      view.transferee == raft::kNone && limit != 0 &&
      member().uncommitted_bytes() > 0 &&
      member().uncommitted_bytes() + Operations::Wrap(operation).size() >
          limit) {
    events.Reach(Milestone::kProposalTooLarge);
  }
}

void NodeGoals::Heard(const raft::Message& message) {
  if (message.type == raft::MessageType::kHeartbeatResp && member().leads()) {
    const uint64_t promised = raft::ResponseFieldsIn(message).promised_ticks;
    if (promised != 0 && promised < member().setup().election_tick) {
      run_.events.Reach(Milestone::kLeaseLimited);
    }
  }
  if (message.type != raft::MessageType::kVote) return;
  const invariants::NodeView view = member().View();
  const raft::ConfState& members = member().membership();
  const auto has_sender = [&](const raft::IdList* ids) {
    return std::ranges::count(*ids, message.from) != 0;
  };
  if (message.term > view.term && message.index < view.applied &&
      std::ranges::none_of(std::array{&members.voters, &members.voters_outgoing,
                                      &members.learners},
                           has_sender)) {
    run_.events.Reach(Milestone::kRemovedMemberCampaigned);
  }
}

// Each call accounts for one message.
void NodeGoals::Said(const raft::Message& message) {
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

void NodeGoals::Wrote(const raft::SnapshotPtr& snapshot,
                      std::span<const raft::Entry> entries) {
  if (snapshot != nullptr) {
    const raft::Index last = member().disk().seen().LastIndex();
    if (last == 0) run_.events.Reach(Milestone::kNodeJoined);
    run_.log_checks.Installing(last, snapshot->index);
    chunks_.Installed(snapshot->index);
  }
  size_t joined = 0;
  for (const raft::Entry& entry : entries) {
    if (entry.type != raft::EntryType::kNormal) continue;
    if (raft::IsLibraryEntry(entry.data.view())) {
      ids_entry_ = {.term = entry.term, .index = entry.index};
    }
    if (batched_.empty() || entries.size() < 2) continue;
    const Operation* const command = run_.operations.Unwrap(entry.data.view());
    if (command != nullptr) joined += batched_.erase(command->number);
  }
  if (joined > 0) run_.events.Reach(Milestone::kProposalsBatched);
}

void NodeGoals::CountProblems(const raft::Glance& glance) {
  if (glance.problems.stalled_apply && !problems_.stalled_apply) {
    run_.events.Reach(Milestone::kStalledMachineReported);
  }
  if (glance.problems.snapshot_loop && !problems_.snapshot_loop) {
    run_.events.Reach(Milestone::kSnapshotLoopReported);
  }
  const uint64_t failed = glance.snapshot_counts.failed;
  if (std::exchange(failed_snapshots_, failed) < failed && has_limits_ &&
      !glance.load.large_snapshots &&
      run_.snapshot_bytes[node_] > run_.settings.snapshot_bytes_max) {
    run_.events.Reach(Milestone::kSnapshotTooLarge);
  }
  problems_ = glance.problems;
  const uint64_t compared = glance.divergence.digests_compared;
  if (std::exchange(digests_compared_, compared) < compared)
    run_.events.Reach(Milestone::kDigestsCompared);
}

void NodeGoals::Received(const Packet& packet, bool has_unfinished_snapshot) {
  using enum raft::MessageType;
  const raft::Message& message = packet.message;
  if (message.type == kSnap && has_unfinished_snapshot) {
    run_.events.Reach(Milestone::kSnapshotsOverlapped);
  } else if (message.type == kProp && packet.arrived &&
             run_.settings.old_changes == 0) {
    run_.events.Reach(Milestone::kProposalDuplicated);
  } else if (message.type == kReadIndexResp && !packet.arrived &&
             member().up()) {
    const std::optional<raft::Receipts> receipts = raft::ReceiptsIn(message);
    if (receipts && receipts->appended.front().index <= member().View().applied)
      run_.events.Reach(Milestone::kReceiptOvertaken);
  }
}

void NodeGoals::Rested(const raft::Glance& glance) {
  chunks_.Committed(glance.commit);
  const bool leads = glance.soft_state.role == raft::Role::kLeader;
  if (leads && glance.term == ids_entry_.term &&
      glance.applied >= ids_entry_.index) {
    ids_entry_ = {};
    run_.events.Reach(Milestone::kIdsPublished);
  }
  if (std::exchange(began_transfer_, false) && glance.problems.sick_disk) {
    run_.events.Reach(Milestone::kSickLeaderYielded);
  }
  CountProblems(glance);
  // A call may end in the round that still forwards it.
  for (const uint32_t number : ended_) {
    Proposals& calls = proposals_[number];
    calls.unforwarded = std::min(calls.unforwarded, --calls.open);
  }
  ended_.clear();
  if (!leads) batched_.clear();
}

void NodeGoals::Stepped(const invariants::Step& step) {
  began_transfer_ |= step.before.transferee == raft::kNone &&
                     step.after.transferee != raft::kNone;
}

}  // namespace harness::node_sim

#include "invariants/milestones.h"

#include <algorithm>

#include "raft/base/inlining.h"
#include "raft/wire/conf_change_codec.h"
#include "raft/wire/encoded_size.h"

namespace invariants {
namespace {

using raft::MessageType;

// A message that had room for not even this could take no further entry.
constexpr uint64_t kSmallestEntry = 4;
// With which a cluster begins.
constexpr raft::Index kFirstSnapshot = 1;

bool Has(const raft::IdList& ids, raft::NodeId id) {
  return std::find(ids.begin(), ids.end(), id) != ids.end();
}

bool Sends(const Step& step, MessageType type) {
  return std::any_of(
      step.sent.begin(), step.sent.end(),
      [type](const raft::Message& message) { return message.type == type; });
}

void NoteRoles(const Step& step, const Ghost& ghost, Milestones& milestones) {
  if (BecameLeader(step)) {
    if (!ghost.leaders.empty()) milestones.Add(Milestone::kLeaderReelected);
    milestones.Add(Milestone::kLeaderElected);
  }
  if (step.before.role != raft::Role::kLeader || !step.after.up) return;
  const bool leads = step.after.role == raft::Role::kLeader;
  if (!leads && step.after.term > step.before.term) {
    milestones.Add(Milestone::kLeaderSteppedDown);
  }
  const bool removed = step.membership != nullptr && step.membership_before &&
                       Has(step.membership_before->voters, step.node) &&
                       !Has(step.membership->voters, step.node);
  if (removed) milestones.Add(Milestone::kLeaderRemoved);
  if (!leads && step.after.term == step.before.term && !removed &&
      step.ticks != 0 && step.checks_quorum) {
    milestones.Add(Milestone::kLeaderLostQuorum);
  }
  if (step.before.transferee == raft::kNone) return;
  if (leads && step.after.transferee == raft::kNone) {
    milestones.Add(Milestone::kTransferAborted);
  } else if (!leads && step.delivered &&
             step.delivered->from == step.before.transferee) {
    milestones.Add(Milestone::kTransferDone);
  }
}

void NoteVotes(const Step& step, Milestones& milestones) {
  bool answered = false;
  for (const raft::Message& message : step.sent) {
    if (message.type == MessageType::kPreVoteResp) {
      answered = true;
      milestones.Add(message.reject ? Milestone::kPreVoteRefused
                                    : Milestone::kPreVoteGranted);
    }
    if (message.type != MessageType::kVoteResp) continue;
    answered = true;
    if (!message.reject) continue;
    milestones.Add(Milestone::kVoteRefused);
    // Nothing else forbids a vote that was not given to anybody.
    if (step.after.vote == raft::kNone && step.after.lead == raft::kNone) {
      milestones.Add(Milestone::kVoteRefusedForLog);
    }
  }
  if (!step.delivered || answered || step.after.term != step.before.term) {
    return;
  }
  const bool asked = step.delivered->type == MessageType::kVote ||
                     step.delivered->type == MessageType::kPreVote;
  if (asked && step.delivered->term > step.before.term && step.sent.empty()) {
    milestones.Add(Milestone::kVoteIgnored);
  }
}

void NoteReplication(const Step& step, Milestones& milestones) {
  // A snapshot that replaces the log appends nothing.
  if (step.truncated_from != 0 && !step.appended.empty()) {
    milestones.Add(Milestone::kConflictTruncated);
  }
  if (!step.appended.empty() && step.delivered &&
      step.delivered->type == MessageType::kProp) {
    milestones.Add(Milestone::kProposalForwarded);
  }
  for (const raft::Message& message : step.sent) {
    if (message.type == MessageType::kAppResp && message.reject) {
      milestones.Add(Milestone::kAppendRejected);
    }
    if (message.type == MessageType::kApp && !message.entries.empty() &&
        message.entries.back().index < step.after.last_index &&
        raft::wire::EncodedSize(
            std::span(message.entries.data(), message.entries.size())) +
                kSmallestEntry >
            step.limits.max_size_per_message) {
      milestones.Add(Milestone::kMessageSizeLimited);
    }
  }
  const bool too_large = step.Has(Event::kProposalDropped) &&
                         step.before.role == raft::Role::kLeader &&
                         step.before.transferee == raft::kNone &&
                         step.limits.max_uncommitted_size != raft::kUnlimited;
  if (too_large) milestones.Add(Milestone::kProposalTooLarge);
  if (!step.applied.empty() && step.after.applied < step.after.commit &&
      step.limits.max_committed_size != raft::kUnlimited) {
    milestones.Add(Milestone::kApplicationPaged);
  }
}

// What holds a leader up, and how it finds out where a follower is.
void NotePeers(const Step& step, Milestones& milestones) {
  for (const PeerView& peer : step.peers) {
    if (peer.inflight >= step.limits.max_inflight) {
      milestones.Add(Milestone::kInflightsFull);
    }
    if (peer.inflight_bytes >= step.limits.max_inflight_bytes) {
      milestones.Add(Milestone::kInflightsFullOfBytes);
    }
  }
  if (step.peers.size() != step.peers_before.size()) return;
  for (size_t i = 0; i < step.peers.size(); ++i) {
    const PeerView& before = step.peers_before[i];
    const PeerView& after = step.peers[i];
    if (before.id != after.id || before.replicates || !after.replicates) {
      continue;
    }
    milestones.Add(before.awaits_snapshot ? Milestone::kFollowerCaughtUp
                                          : Milestone::kFollowerFound);
  }
}

// What comes from another time: from who has an older term, or of a log that is
// not there any more.
void NoteStragglers(const Step& step, Milestones& milestones) {
  if (step.heard_write && *step.heard_write < step.before.term) {
    milestones.Add(Milestone::kOlderWriteIgnored);
  }
  if (!step.delivered) return;
  const Delivered& delivered = *step.delivered;
  if (delivered.claimed && step.after.commit > step.before.commit) {
    milestones.Add(Milestone::kCommitClaimHeard);
  }
  if (delivered.voted_log && delivered.term == step.after.term &&
      step.before.role == raft::Role::kCandidate &&
      *delivered.voted_log != step.last_before) {
    milestones.Add(Milestone::kVoteForAnotherLog);
  }
  const bool told = delivered.term != 0 && delivered.term < step.before.term &&
                    std::any_of(
                        step.sent.begin(), step.sent.end(),
                        [&](const raft::Message& message) {
                          return message.to == delivered.from;
                        });
  if (told) milestones.Add(Milestone::kStragglerTold);
}

void NoteCrash(const Step& step, Milestones& milestones) {
  milestones.Add(Milestone::kCrashed);
  // The restart has to find out that there was a later term.
  if (step.durable.last_term > step.durable.term) {
    milestones.Add(Milestone::kTermLost);
  }
}

void NoteRestart(const Step& step, Milestones& milestones) {
  milestones.Add(Milestone::kRestarted);
  // All logs but those of new nodes begin after a first snapshot.
  if (step.durable.snapshot_index > kFirstSnapshot) {
    milestones.Add(Milestone::kRestartedFromSnapshot);
  }
}

void NoteSnapshots(const Step& step, Milestones& milestones) {
  for (const raft::Message& message : step.sent) {
    if (message.type == MessageType::kSnap) {
      milestones.Add(Milestone::kSnapshotSent);
    }
  }
  if (step.installed != nullptr) {
    milestones.Add(Milestone::kSnapshotInstalled);
    if (step.before.last_index == 0) milestones.Add(Milestone::kNodeJoined);
  }
  const bool refused = step.delivered &&
                       step.delivered->type == MessageType::kSnap &&
                       step.delivered->term >= step.before.term &&
                       step.after.last_index == step.before.last_index &&
                       step.after.first_index == step.before.first_index;
  if (refused) milestones.Add(Milestone::kSnapshotRefused);
}

RAFT_COLD bool IsUpdate(const raft::Entry& entry) {
  const auto change = raft::wire::DecodeConfChangeEntry(entry);
  return change && change->changes.size() == 1 &&
         change->changes[0].type == raft::ConfChangeType::kUpdateNode;
}

void NoteMembership(const Step& step, const Ghost& ghost,
                    Milestones& milestones) {
  for (const raft::Entry& entry : step.applied) {
    // The entries of term 1 list the initial members.
    if (entry.type != raft::EntryType::kNormal && entry.term > 1) {
      milestones.Add(Milestone::kMembershipApplied);
      if (IsUpdate(entry)) milestones.Add(Milestone::kMemberUpdated);
    }
  }
  if (step.membership == nullptr || step.membership_before == nullptr) return;
  const raft::ConfState& before = *step.membership_before;
  const raft::ConfState& after = *step.membership;
  NoteMembers(before, after, milestones);
  if (!before.voters_outgoing.empty() && after.voters_outgoing.empty()) {
    // The entry that left it is of a later term than the one that entered it.
    const Ghost::Membership* entered = ghost.MembershipAt(step.after.applied);
    if (entered != nullptr && entered->index < ghost.applied.size() &&
        !step.applied.empty() &&
        ghost.applied[entered->index].term < step.applied.back().term) {
      milestones.Add(Milestone::kJointLeftByAnother);
    }
  }
}

void NoteClients(const Step& step, Milestones& milestones) {
  bool reads = false;
  for (const Answer& answer : step.answered) {
    reads |= answer.is_read;
    milestones.Add(answer.is_read ? Milestone::kReadAnswered
                                  : Milestone::kWriteAcknowledged);
  }
  if (reads && step.after.role == raft::Role::kFollower &&
      step.before.role == raft::Role::kFollower) {
    milestones.Add(Milestone::kReadForwarded);
  }
  for (const raft::Message& message : step.sent) {
    reads |= message.type == MessageType::kReadIndexResp;
  }
  if (!reads || step.after.role != raft::Role::kLeader) return;
  if (step.delivered && step.delivered->type == MessageType::kHeartbeatResp) {
    milestones.Add(Milestone::kReadByQuorum);
  } else if (step.by_lease && step.peers.size() > 1 &&
             !Sends(step, MessageType::kHeartbeat)) {
    milestones.Add(Milestone::kReadByLease);
  }
}

struct OfEvent {
  Event event;
  Milestone milestone;
};

constexpr OfEvent kOfEvents[] = {
    {Event::kProposalDropped, Milestone::kProposalDropped},
    {Event::kReadRefused, Milestone::kReadRefused},
    {Event::kUnsyncedLost, Milestone::kUnsyncedLost},
    {Event::kDiskFailed, Milestone::kDiskFailed},
    {Event::kChangeRefused, Milestone::kChangeRefused},
    {Event::kRepeatedCommand, Milestone::kCommandRepeated},
    {Event::kSnapshotReported, Milestone::kSnapshotFailed},
    {Event::kCampaignForced, Milestone::kCampaignForced},
    {Event::kUnreachableReported, Milestone::kPeerUnreachable},
    {Event::kLeaderForgotten, Milestone::kLeaderForgotten},
    {Event::kSegmentCut, Milestone::kSegmentCut},
    {Event::kDiskFull, Milestone::kDiskFull},
    {Event::kKillSurvived, Milestone::kKillSurvived},
    {Event::kTailCut, Milestone::kTailCut},
    {Event::kOlderSnapshotServed, Milestone::kOlderSnapshotServed},
    {Event::kReplicationResumed, Milestone::kReplicationResumed},
};

}  // namespace

Milestones& Milestones::operator+=(const Milestones& other) {
  for (size_t i = 0; i < kMilestones; ++i) counts_[i] += other.counts_[i];
  return *this;
}

void NoteMembers(const raft::ConfState& before, const raft::ConfState& after,
                 Milestones& milestones) {
  const bool was_joint = !before.voters_outgoing.empty();
  const bool is_joint = !after.voters_outgoing.empty();
  if (!was_joint && is_joint) milestones.Add(Milestone::kJointEntered);
  if (was_joint && !is_joint) milestones.Add(Milestone::kJointLeft);
  for (const raft::NodeId id : after.voters) {
    if (Has(before.learners, id)) milestones.Add(Milestone::kLearnerPromoted);
  }
  for (const raft::IdList* learners : {&after.learners, &after.learners_next}) {
    for (const raft::NodeId id : *learners) {
      if (Has(before.voters, id)) milestones.Add(Milestone::kVoterDemoted);
    }
  }
}

RAFT_INLINE void Note(const Step& step, const Ghost& ghost,
                      Milestones& milestones) {
  if (step.settled) milestones.Add(Milestone::kSettled);
  if (step.crashed) NoteCrash(step, milestones);
  if (step.restarted) NoteRestart(step, milestones);
  if (step.events != 0) {
    for (const auto& [event, milestone] : kOfEvents) {
      if (step.Has(event)) milestones.Add(milestone);
    }
  }
  if (!step.before.up || !step.after.up) return;
  NoteRoles(step, ghost, milestones);
  NoteReplication(step, milestones);
  if (!step.peers.empty()) NotePeers(step, milestones);
  NoteStragglers(step, milestones);
  if (!step.sent.empty() || step.delivered) {
    NoteVotes(step, milestones);
    NoteSnapshots(step, milestones);
  } else if (step.installed != nullptr) {
    NoteSnapshots(step, milestones);
  }
  if (!step.applied.empty() || step.installed != nullptr) {
    NoteMembership(step, ghost, milestones);
  }
  if (!step.answered.empty() || !step.sent.empty()) {
    NoteClients(step, milestones);
  }
}

}  // namespace invariants

#include "invariants/occasions.h"

#include <cstddef>

#include "raft/base/inlining.h"

namespace invariants {
namespace {

using raft::MessageType;
using raft::Role;

Occasions OfDelivered(MessageType type) {
  switch (type) {
    case MessageType::kApp:
    case MessageType::kHeartbeat:
    case MessageType::kSnap:
      return on::kGotLeadersWord;
    case MessageType::kAppResp:
      return on::kGotAppendAnswer;
    case MessageType::kVote:
    case MessageType::kPreVote:
      return on::kGotBallot;
    default:
      return 0;
  }
}

Occasions OfSent(MessageType type) {
  switch (type) {
    case MessageType::kApp:
      return on::kSentAppend;
    case MessageType::kAppResp:
      return on::kSentAppendAnswer;
    case MessageType::kVoteResp:
      return on::kSentVoteAnswer;
    case MessageType::kVote:
    case MessageType::kPreVote:
    case MessageType::kTimeoutNow:
      return on::kSentCampaign;
    default:
      return 0;
  }
}

Occasions OfMessages(const Step& step) {
  Occasions found = 0;
  for (const raft::Message& message : step.sent) found |= OfSent(message.type);
  if (!step.delivered) return found;
  if (step.delivered->term < step.before.term) found |= on::kGotOlderTerm;
  if (step.counts_vote) found |= on::kGotBallot;
  return found | OfDelivered(step.delivered->type);
}

Occasions OfExtendedChecks(const Step& step) {
  Occasions found = 0;
  if (step.reads != nullptr) found |= on::kReads;
  if (!step.resources.empty()) found |= on::kResources;
  for (const raft::Message& message : step.sent) {
    const MessageType type = message.type;
    if (raft::IsResponseMessage(type)) found |= on::kSentResponse;
    if (type == MessageType::kProp || type == MessageType::kReadIndex ||
        type == MessageType::kTransferLeader || message.from != step.node ||
        message.to == step.node || message.to - 1 >= step.cluster_size) {
      found |= on::kSentIndirectly;
    }
  }
  return found;
}

bool KeepsPeers(const Step& step) {
  if (step.peers.size() != step.peers_before.size()) return false;
  raft::NodeId previous = raft::kNone;
  for (size_t i = 0; i < step.peers.size(); ++i) {
    const PeerView& before = step.peers_before[i];
    const PeerView& after = step.peers[i];
    // Out of order one may be there twice, and differ from itself.
    if (after.id <= previous || after.id != before.id ||
        after.match != before.match ||
        after.awaits_snapshot != before.awaits_snapshot) {
      return false;
    }
    previous = after.id;
  }
  return true;
}

Occasions OfRole(const Step& step) {
  if (step.after.role != Role::kLeader && step.peers.empty()) {
    return step.after.role == Role::kFollower ? 0 : on::kCampaigning;
  }
  Occasions found = on::kLeading;
  if (!KeepsPeers(step)) found |= on::kPeers;
  if (step.holds_lease) found |= on::kHoldingLease;
  return found;
}

Occasions OfChanges(const Step& step) {
  const NodeView& before = step.before;
  const NodeView& after = step.after;
  Occasions found = 0;
  if (before.up != after.up || before.term != after.term ||
      before.vote != after.vote || before.role != after.role) {
    found |= on::kStanding;
  }
  if (before.commit != after.commit) found |= on::kCommit;
  if (before.noted > after.noted || after.noted > after.applied ||
      after.applied > after.commit || after.commit > after.last_index) {
    found |= on::kOutOfOrder;
  }
  if (step.hard_state_before != step.hard_state) found |= on::kHardState;
  if (step.truncated_from != 0 || !step.appended.empty() || step.trusts_more) {
    found |= on::kLog;
  }
  if (before.applied != after.applied || !step.applied.empty() ||
      step.installed != nullptr || step.state_hash != 0 ||
      step.membership != nullptr || step.applying_bytes != 0) {
    found |= on::kApplying;
  }
  return found;
}

}  // namespace

RAFT_INLINE Occasions OccasionsOf(const Step& step) {
  Occasions found =
      on::kEveryStep | OfChanges(step) | OfRole(step) | OfMessages(step);
  if (!step.panic.empty() || !step.impossible.empty() || step.settled ||
      !step.no_order.empty()) {
    found |= on::kVerdict;
  }
  if (step.before.role == Role::kLeader && step.ticks != 0) {
    found |= on::kLeadersTicks;
  }
  if (!step.answered.empty()) found |= on::kCallAnswered;
  if (step.extended) found |= OfExtendedChecks(step);
  if (step.after.transferee != raft::kNone) found |= on::kHandingOver;
  if (step.memory != nullptr && step.memory->owes != NodeMemory::kNothing) {
    found |= on::kOwing;
  }
  return found;
}

}  // namespace invariants

#include "harness/backends/causes/table.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace harness::causes {
namespace {

using enum Fact;
using enum PeerFact;
using raft::NodeId;

// These three are true if any of the facts has held.
template <typename... Any>
bool At(const Evidence& e, NodeId id, Any... facts) {
  return (e.facts.HeldSince(e.since, id, facts) || ...);
}
template <typename... Any>
bool Here(const Evidence& e, Any... facts) {
  return At(e, e.node, facts...);
}
template <typename... Any>
bool About(const Evidence& e, NodeId node, NodeId peer, Any... facts) {
  return (e.facts.HeldSince(e.since, node, peer, facts) || ...);
}

bool Is(const Evidence& e, CallKind kind) { return e.request.kind == kind; }
bool IsProposal(const Evidence& e) {
  return Is(e, CallKind::kCommand) || Is(e, CallKind::kChange);
}

// True if `holds` for a peer whose `refusal` has arrived.
template <typename Predicate>
bool AtRefusingPeer(const Evidence& e, PeerFact refusal,
                    const Predicate& holds) {
  for (NodeId peer = 1; IsProposal(e) && peer <= e.facts.nodes(); ++peer) {
    if (About(e, e.node, peer, refusal) && holds(peer)) return true;
  }
  return false;
}
// True if any of the facts has held at a node that has decided on a proposal.
template <typename... Any>
bool AtDecidingNode(const Evidence& e, PeerFact refusal, Any... facts) {
  const auto holds = [&](NodeId id) { return At(e, id, facts...); };
  return IsProposal(e) && (holds(e.node) || AtRefusingPeer(e, refusal, holds));
}

bool HasNoLeader(const Evidence& e) {
  if (Is(e, CallKind::kTransfer))
    return Here(e, kKnowsNoLeader, kLeaderChanged);
  if (!IsProposal(e)) return false;
  return Here(e, kKnowsNoLeader, kMayNotForward) ||
         (e.request.is_checked_change && Here(e, kLeaderChanged)) ||
         AtRefusingPeer(e, kRefusedAsNoLeader, [&](NodeId peer) {
           return At(e, peer, kDoesNotLead, kLeaderChanged) ||
                  Here(e, kLeaderChanged, kPeerHadOtherTerm);
         });
}

bool IsBusy(const Evidence& e) {
  if (e.request.met_calls_max || Here(e, kCallsAtLimit)) return true;
  if (Is(e, CallKind::kLocalRead) || Is(e, CallKind::kCapture))
    return Here(e, kIsRefilling);
  if (Is(e, CallKind::kSnapshot)) return Here(e, kHasAppliedNothing);
  if (Is(e, CallKind::kChange) && Here(e, kHasAppliedNothing)) return true;
  return AtDecidingNode(e, kRefusedAsBusy, kIsTransferring,
                        kLeadsWithoutMembership, kUncommittedBytesAtLimit) ||
         (Is(e, CallKind::kChange) &&
          AtDecidingNode(e, kRefusedAsBusy, kHasUnappliedEntries,
                         kMayHoldAChange));
}

bool HadDiskTrouble(const Evidence& e) {
  return Here(e, kSnapshotFunctionFailed, kFileOperationFailed, kDiskIsLimited);
}

// A node remembers that for many timeouts.
bool HadDiskTroubleSinceStart(Evidence e) {
  e.since = e.started;
  return HadDiskTrouble(e);
}

bool IsInvalid(const Evidence& e) {
  const Request& request = e.request;
  if (request.is_invalid || request.is_unsafe) return true;
  if (Is(e, CallKind::kSnapshot)) return HadDiskTrouble(e);
  if (Is(e, CallKind::kTransfer)) return Here(e, kMembershipChanged);
  if (!Is(e, CallKind::kChange)) return false;
  return (request.is_checked_change &&
          AtDecidingNode(e, kRefusedAsInvalid, kHasUnreadyPeer, kDiskIsLimited,
                         kIsStalled, kIsSlow)) ||
         AtDecidingNode(e, kRefusedAsInvalid,
                        request.leaves_joint ? kIsNotJoint : kIsJoint);
}

bool IsOverdue(const Evidence& e) {
  return e.request.is_overdue ||
         (Is(e, CallKind::kTransfer) &&
          Here(e, kIsTransferring, kLeaderChanged, kMembershipChanged));
}

bool WasOvertaken(const Evidence& e) {
  if (Is(e, CallKind::kTransfer)) return Here(e, kTransferRequested);
  return IsProposal(e) &&
         (Here(e, kLeaderChanged, kInstalledSnapshot) ||
          (e.request.may_lose_result && Here(e, kReceiptWasLate)) ||
          e.request.may_lose_session);
}

bool HasStopped(const Evidence& e) { return e.request.may_have_stopped; }

bool LacksSpace(const Evidence& e) {
  return e.request.may_exceed_quota ||
         (e.request.may_lack_space &&
          AtDecidingNode(e, kRefusedForSpace, kDiskIsLimited,
                         kHeardOfLowSpace));
}

// Capture returns an Error, which has no reason.
bool ExcusesCapture(const Evidence& e) {
  return Is(e, CallKind::kCapture) &&
         (HasStopped(e) || IsBusy(e) || IsOverdue(e) ||
          Here(e, kHasAppliedNothing));
}

bool IsFollower(const Evidence& e) { return Here(e, kDoesNotLead); }

bool LostItsConnection(const Evidence& e) {
  return HasStopped(e) || Here(e, kFaultStruck, kCallsAtLimit);
}

bool HasUnsteadyLeader(const Evidence& e) {
  return At(e, e.peer, kLeaderChanged, kDoesNotLead, kIsTransferring,
            kHasSlowThread);
}

// Bulk data on a link delays no heartbeat.
bool MayMissHeartbeats(const Evidence& e, NodeId member) {
  return At(e, member, kHasSlowThread) ||
         About(e, member, e.peer, kLinkHasFault, kLinkIsRecovering);
}

bool MayMissItsLeader(const Evidence& e) {
  return e.peer == raft::kNone || HasUnsteadyLeader(e) ||
         MayMissHeartbeats(e, e.node);
}

// True if the voters for which `is_out` is false are no quorum. The voters may
// have been others meanwhile.
template <typename Predicate>
bool LacksQuorum(const Evidence& e, const Predicate& is_out) {
  if (e.voters.empty()) return false;
  const auto in = std::ranges::count_if(
      e.voters, [&](NodeId id) { return !is_out(e, id); });
  return static_cast<size_t>(in) <= e.voters.size() / 2 ||
         At(e, e.peer, kMembershipChanged);
}

// Only pre-votes keep a disturbed member from disturbing the others.
bool MayRaiseTheTerm(const Evidence& e) {
  return e.peer == raft::kNone || HasUnsteadyLeader(e) ||
         LacksQuorum(e, MayMissHeartbeats) ||
         Here(e, kWasToldToCampaign, kLacksPreVote, kHasOtherVoters);
}

// A connection that is still being made holds entries back.
bool MayStepDown(const Evidence& e) {
  return Here(e, kHasSlowThread) ||
         LacksQuorum(e, [](const Evidence& of, NodeId id) {
           return MayMissHeartbeats(of, id) ||
                  About(of, id, of.peer, kLinkMayBeConnecting);
         });
}

bool MayTransfer(const Evidence& e) {
  return Here(e, kOwesATransfer, kIsStalled) || HadDiskTroubleSinceStart(e);
}

bool WasDisturbed(const Evidence& e) {
  return Here(e, kKnowsNoLeader, kLeaderChanged, kClientsAreBusy) ||
         HasUnsteadyLeader(e) || IsUnready(e, e.node) ||
         LacksQuorum(e, IsUnready);
}

bool IsNeverJustified(const Evidence& /*e*/) { return false; }

bool MayNotCampaign(const Evidence& e) {
  return Here(e, kIsNoVoter, kHasEntriesToApply, kIsRefilling, kKeepsAPromise,
              kOutranAPeer, kWasSlowLately) ||
         HadDiskTroubleSinceStart(e);
}

bool MayLoseMessages(const Evidence& e) {
  return About(e, e.node, e.peer, kLinkHasFault, kLinkIsRecovering,
               kLinkMayBeConnecting, kOutboxIsSmall);
}

bool MayLackAStream(const Evidence& e) {
  return About(e, e.node, e.peer, kLinkHasFault, kLinkMayBeConnecting);
}

bool NeedsSnapshot(const Evidence& e) {
  return About(e, e.node, e.peer, kLacksDroppedEntries);
}

bool NeedsSnapshotAgain(const Evidence& e) {
  return About(e, e.node, e.peer, kMissedASnapshot) || HadDiskTrouble(e);
}

bool MayDropEntries(const Evidence& e) {
  return About(e, e.node, e.peer, kIsSilent) || Here(e, kKeptLogAtLimit) ||
         HadDiskTroubleSinceStart(e);
}

bool ReceivesSnapshot(const Evidence& e) {
  return Here(e, kReceivesSnapshot, kHasSlowThread);
}

bool UsesSnapshot(const Evidence& e) {
  return Here(e, kSendsSnapshot, kFaultStruck) || ReceivesSnapshot(e);
}

}  // namespace

#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wswitch"  // Each enumerator needs a row.
// NOLINTNEXTLINE(readability-function-size): a table.
Rule RuleOf(Cost cost) {
  switch (cost) {
    case Cost::kFailedCapture:
      return {"kNone", ExcusesCapture,
              "it is a capture that another row justifies"};
    case Cost::kNoLeader:
      return {"kNoLeader", HasNoLeader,
              "the node knows no leader, may not forward, or has forwarded to "
              "a former leader"};
    case Cost::kBusy:
      return {"kBusy", IsBusy,
              "a limit is reached, or a transfer, a change or a refill is in "
              "progress"};
    case Cost::kRejected:
      return {"kRejected", IsInvalid,
              "the request is invalid or unsafe, the state machine refuses it, "
              "or a fault prevents it"};
    case Cost::kDeadline:
      return {"kDeadline", IsOverdue,
              "its time has passed, or the leader has given up its transfer",
              true};
    case Cost::kOvertaken:
      return {"kOvertaken", WasOvertaken,
              "a new leader, a snapshot or another transfer replaces it", true};
    case Cost::kStopped:
      return {"kStopped", HasStopped,
              "the application or a fault has stopped the node", true};
    case Cost::kNoSpace:
      return {"kNoSpace", LacksSpace,
              "the disk of the node, of its leader or of a voter is nearly "
              "full, or a quota is reached"};
    case Cost::kInvalidReason:
      break;
    case Cost::kRedirect:
      return {"redirect", IsFollower, "the node does not lead"};
    case Cost::kNoResponse:
      return {"no_response", LostItsConnection,
              "a fault has struck, or a limit on clients is reached"};
    case Cost::kCampaign:
      return {"campaign", MayMissItsLeader,
              "that leader or the link to it was disturbed"};
    case Cost::kNewTerm:
      return {"new_term", MayRaiseTheTerm,
              "that leader or its quorum was disturbed, it has begun a "
              "transfer, or pre-vote is off"};
    case Cost::kStepDown:
      return {"step_down", MayStepDown,
              "it is slow, a quorum was disturbed, or the membership changed"};
    case Cost::kTransfer:
      return {"transfer", MayTransfer,
              "that was requested, a thread has stalled for 3 election "
              "timeouts, or its disk is full or failing"};
    case Cost::kSlowCall:
      return {"slow_call", WasDisturbed,
              "the leader changed, or the node, its leader or a quorum was "
              "disturbed"};
    case Cost::kNoHeartbeat:
      return {"no_heartbeat", IsNeverJustified, "it has stopped"};
    case Cost::kNoCampaign:
      return {"no_campaign", MayNotCampaign,
              "it is no voter, has entries to apply, was slow or repaired, "
              "keeps a promise, or yields to a peer"};
    case Cost::kLostMessage:
      return {"lost_message", MayLoseMessages,
              "the link has had a fault, or the outbox is full"};
    case Cost::kNoStream:
      return {"no_stream", MayLackAStream, "the link has just had a fault"};
    case Cost::kSnapshot:
      return {"snapshot", NeedsSnapshot,
              "that node may lack an entry that the log has dropped"};
    case Cost::kRepeatedSnapshot:
      return {"repeated_snapshot", NeedsSnapshotAgain,
              "the last attempt was lost, rejected or left without a response"};
    case Cost::kDroppedEntries:
      return {"dropped_entries", MayDropEntries,
              "that node is silent, or a limit on the log is reached"};
    case Cost::kOpenSnapshotFile:
      return {"open_file", UsesSnapshot, "a transfer is in progress"};
    case Cost::kPartialSnapshotFile:
      return {"partial_file", ReceivesSnapshot, "a transfer is in progress"};
  }
  return {"an invalid reason", IsNeverJustified, "Reason has that value"};
}

Cost CostOf(raft::Reason reason) {
  switch (reason) {
    case raft::Reason::kNone:
      return Cost::kFailedCapture;
    case raft::Reason::kNoLeader:
      return Cost::kNoLeader;
    case raft::Reason::kBusy:
      return Cost::kBusy;
    case raft::Reason::kRejected:
      return Cost::kRejected;
    case raft::Reason::kDeadline:
      return Cost::kDeadline;
    case raft::Reason::kOvertaken:
      return Cost::kOvertaken;
    case raft::Reason::kStopped:
      return Cost::kStopped;
    case raft::Reason::kNoSpace:
      return Cost::kNoSpace;
  }
  return Cost::kInvalidReason;
}
#pragma GCC diagnostic pop

bool MayBeUnknown(Cost cost, CallKind kind) {
  return RuleOf(cost).may_be_unknown && kind != CallKind::kRead &&
         kind != CallKind::kLocalRead && kind != CallKind::kCapture;
}

bool IsUnready(const Evidence& evidence, NodeId member) {
  return At(evidence, member, kHasSlowThread, kIsCatchingUp) ||
         About(evidence, member, evidence.peer, kLinkHasFault,
               kLinkIsRecovering, kLinkMayBeConnecting, kLinkIsBusy);
}

invariants::Violation WithoutCause(Cost cost, std::string_view what) {
  const Rule rule = RuleOf(cost);
  return {std::string(cost <= Cost::kNoResponse ? kRefusalsHaveACause
                                                : kCostsHaveACause),
          fmt::format("{}, which is justified only if {}", what, rule.causes),
          std::string(rule.key)};
}

}  // namespace harness::causes

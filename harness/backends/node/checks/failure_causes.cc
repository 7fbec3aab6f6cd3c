#include "harness/backends/node/checks/failure_causes.h"

#include <algorithm>

#include "harness/backends/node/settings.h"
#include "harness/world/driven_member.h"
#include "invariants/milestones.h"

namespace harness::node_sim {
namespace {

using raft::Reason;
using Kind = SentCall::Kind;

// What is known about the time from a call's beginning to its end.
class Evidence : public FailedCall {
 public:
  explicit Evidence(const FailedCall& failed) : FailedCall(failed) {}

  bool Is(Kind kind) const { return call.kind == kind; }
  bool IsProposal() const { return Is(Kind::kCommand) || Is(Kind::kChange); }
  bool IsCheckedChange() const {
    return Is(Kind::kChange) && run.settings.ChecksChanges();
  }
  raft::Config ConfigOf(raft::NodeId id) const {
    return CoreConfigOf(run.settings.setup.Of(id), id);
  }
  bool HasWaited(uint64_t ticks) const {
    return observer.ticks() - call.ticks_before >= ticks;
  }

  bool At(raft::NodeId id, Fact fact) const {
    return id != raft::kNone && run.facts.HeldSince(call.began_at, id, fact);
  }
  bool Here(Fact fact) const { return At(node, fact); }
  // True if `holds` for a peer whose refusal with this reason has arrived.
  template <typename Predicate>
  bool AtRefusingPeer(const Predicate& holds) const {
    return IsProposal() &&
           std::ranges::any_of(observer.refusals(), [&](const auto& refusal) {
             const auto [peer, reason] = refusal.first;
             return reason == answer.reason &&
                    refusal.second >= call.began_at && holds(peer);
           });
  }
  // True if `holds` for a node that has decided on a proposal.
  template <typename Predicate>
  bool AtDecidingNode(const Predicate& holds) const {
    return IsProposal() && (holds(node) || AtRefusingPeer(holds));
  }
};

bool HasNoLeader(const Evidence& e) {
  if (e.Is(Kind::kTransfer))
    return e.Here(Fact::kKnowsNoLeader) || e.Here(Fact::kLeaderChanged);
  if (!e.IsProposal()) return false;
  return e.Here(Fact::kKnowsNoLeader) ||
         (e.IsCheckedChange() && e.Here(Fact::kLeaderChanged)) ||
         (e.Here(Fact::kDoesNotLead) &&
          e.ConfigOf(e.node).disable_proposal_forwarding) ||
         e.AtRefusingPeer([&](raft::NodeId peer) {
           return e.At(peer, Fact::kDoesNotLead) ||
                  e.At(peer, Fact::kLeaderChanged) ||
                  e.Here(Fact::kLeaderChanged) ||
                  e.Here(Fact::kPeerHadOtherTerm);
         });
}

bool IsBusy(const Evidence& e) {
  if (e.call.met_calls_max) return true;
  if (e.call.is_local()) return e.Here(Fact::kIsRefilling);
  if (e.Is(Kind::kSnapshot)) return e.Here(Fact::kHasAppliedNothing);
  return e.AtDecidingNode([&](raft::NodeId id) {
    const uint64_t limit = e.ConfigOf(id).max_uncommitted_entries_size;
    return e.At(id, Fact::kIsTransferring) ||
           e.At(id, Fact::kLeadsWithoutMembership) ||
           (e.At(id, Fact::kHasUncommittedBytes) && limit != 0 &&
            limit != raft::kUnlimited) ||
           (e.Is(Kind::kChange) && (e.At(id, Fact::kHasUnappliedEntries) ||
                                    e.At(id, Fact::kMayHoldAChange)));
  });
}

// The core's invariants check that a change is made if it is accepted and
// valid.
bool WasNotMade(const Evidence& e) {
  const Committed* const committed = e.run.oracle.EntryAt(e.answer.place);
  return committed != nullptr && committed->change &&
         !committed->change->made && committed->proposed == e.call.change;
}

// A voter that is not a member yet cannot have responded.
bool MayBeUnsafe(const Evidence& e) {
  const auto& changes = e.call.change.changes;
  const bool may_add_strangers =
      changes.size() > 1 &&
      std::ranges::count(changes, raft::ConfChangeType::kAddNode,
                         &raft::ConfChangeSingle::type) > 0;
  return e.IsCheckedChange() && e.AtDecidingNode([&](raft::NodeId id) {
    return may_add_strangers || e.At(id, Fact::kHasUnreadyPeer);
  });
}

bool IsInvalid(const Evidence& e) {
  if (e.Is(Kind::kSnapshot)) return e.observer.ExcusesSnapshot(e.call.began_at);
  if (e.Is(Kind::kTransfer)) {
    return !e.observer.KnowsAsVoter(e.call.to) ||
           e.Here(Fact::kMembershipChanged) ||
           (e.call.to != e.node &&
            e.HasWaited(e.run.settings.setup.election_tick));
  }
  if (e.entry_bytes > e.run.settings.command_bytes_max) return true;
  if (!e.Is(Kind::kChange)) return false;
  if (e.run.settings.old_changes != 0 &&
      (e.call.change.changes.size() != 1 ||
       e.call.change.transition != raft::ConfChangeTransition::kAuto)) {
    return true;
  }
  const Fact misfit =
      e.call.change.changes.empty() ? Fact::kIsNotJoint : Fact::kIsJoint;
  return WasNotMade(e) || MayBeUnsafe(e) ||
         e.AtDecidingNode([&](raft::NodeId id) { return e.At(id, misfit); });
}

// What can delay a call in a cluster that has converged.
bool WasDisturbed(const Evidence& e) {
  if (e.call.is_local() || e.Is(Kind::kSnapshot)) return false;
  const World& world = *e.run.world;
  return e.Here(Fact::kKnowsNoLeader) || e.Here(Fact::kLeaderChanged) ||
         e.At(e.call.leader, Fact::kLeaderChanged) ||
         e.At(e.call.leader, Fact::kDoesNotLead) ||
         e.At(e.call.leader, Fact::kIsTransferring) ||
         world.record.milestones.Count(invariants::Milestone::kLinkFull) !=
             e.call.drops_before;
}

bool IsOverdue(const Evidence& e) {
  if (e.Is(Kind::kTransfer) &&
      (e.Here(Fact::kIsTransferring) || e.Here(Fact::kLeaderChanged) ||
       e.Here(Fact::kMembershipChanged))) {
    return true;
  }
  return e.HasWaited(e.call.deadline_ticks);
}

bool WasOvertaken(const Evidence& e) {
  if (e.Is(Kind::kTransfer)) return e.Here(Fact::kTransferRequested);
  return e.IsProposal() &&
         (e.Here(Fact::kLeaderChanged) || e.Here(Fact::kInstalledSnapshot) ||
          (e.Here(Fact::kReceiptWasLate) &&
           e.run.settings.result_bytes_max != kAnyResults));
}

bool HasStopped(const Evidence& e) { return e.may_have_stopped; }

// A workload's own log decides by itself when it is low on space.
bool LacksSpace(const Evidence& e) {
  return e.Is(Kind::kCommand) && e.run.settings.admit != 0 &&
         e.AtDecidingNode([&](raft::NodeId id) {
           return e.run.workload.open_log != nullptr ||
                  e.At(id, Fact::kDiskIsLimited);
         });
}

// Capture returns an Error, which has no reason.
bool ExcusesCapture(const Evidence& e) {
  return e.Is(Kind::kCapture) && (HasStopped(e) || IsBusy(e) || IsOverdue(e) ||
                                  e.Here(Fact::kHasAppliedNothing));
}

struct Cause {
  std::string_view reason;
  bool (*holds)(const Evidence&) = nullptr;
  // The outcome may be unknown, if the call can take effect without the node.
  bool may_be_unknown = false;
  std::string_view fact;
};

#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wswitch"  // A Reason needs a row.
Cause CauseOf(Reason reason) {
  switch (reason) {
    case Reason::kNone:
      return {"kNone", ExcusesCapture, false,
              "it is a capture that another row justifies"};
    case Reason::kNoLeader:
      return {"kNoLeader", HasNoLeader, false,
              "the node knows no leader, may not forward, or has forwarded to "
              "a former leader"};
    case Reason::kBusy:
      return {"kBusy", IsBusy, false,
              "a limit is reached, or a transfer, a change or a refill is in "
              "progress"};
    case Reason::kRejected:
      return {"kRejected", IsInvalid, false,
              "the request is invalid or unsafe, the state machine refuses it, "
              "or a fault prevents it"};
    case Reason::kDeadline:
      return {"kDeadline", IsOverdue, true,
              "its time has passed, or the leader has given up its transfer"};
    case Reason::kOvertaken:
      return {"kOvertaken", WasOvertaken, true,
              "a new leader, a snapshot or another transfer replaces it"};
    case Reason::kStopped:
      return {"kStopped", HasStopped, true,
              "the application or a fault has stopped the node"};
    case Reason::kNoSpace:
      return {"kNoSpace", LacksSpace, false,
              "the disk of the node or of its leader is nearly full"};
  }
  return {"an invalid reason", [](const Evidence&) { return false; }, false,
          "Reason has that value"};
}
#pragma GCC diagnostic pop

}  // namespace

std::optional<MissingCause> FindMissingCause(const FailedCall& failed) {
  const Evidence evidence(failed);
  const Cause cause = CauseOf(failed.answer.reason);
  const bool has_effects = !evidence.Is(Kind::kRead) && !failed.call.is_local();
  if (failed.answer.outcome == raft::Outcome::kUnknown &&
      !(cause.may_be_unknown && has_effects)) {
    return MissingCause{cause.reason, "its outcome is known"};
  }
  if (cause.holds(evidence)) return std::nullopt;
  return MissingCause{cause.reason, cause.fact};
}

bool IsUndisturbedTimeout(const FailedCall& failed) {
  const Evidence evidence(failed);
  const bool timed_out = evidence.Is(Kind::kCapture)
                             ? evidence.HasWaited(failed.call.deadline_ticks)
                             : failed.answer.reason == Reason::kDeadline;
  return timed_out && !WasDisturbed(evidence);
}

}  // namespace harness::node_sim

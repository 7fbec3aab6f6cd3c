// The part of SubjectDoer that shows a status to the protocol invariants.
#include <algorithm>
#include <utility>

#include "harness/backends/subject/doer.h"
#include "harness/backends/subject/election_quorum.h"
#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/node_memory.h"
#include "invariants/occasions.h"

namespace harness::subject {
namespace {

class GuestLog final : public invariants::LogView {
 public:
  explicit GuestLog(const Guest& guest) : guest_(guest) {}
  std::optional<raft::Term> TermAt(raft::Index index) const override {
    return guest_.TermAt(index);
  }

 private:
  const Guest& guest_;
};

// The term of the entry before the log that `reply` reports. Few subjects
// report it, but only committed entries are compacted, and the ghost state has
// those.
std::optional<raft::Term> TermBefore(const Reply& reply, const Status& status,
                                     const Guest& guest,
                                     const invariants::Ghost& ghost) {
  if (status.first <= 1) return 0;
  if (status.before != 0) return status.before;
  const raft::Index index = status.first - 1;
  if (index < ghost.committed.size() && ghost.committed[index].term != 0) {
    return ghost.committed[index].term;
  }
  const bool restores = std::ranges::any_of(reply.events, [](const Event& one) {
    return one.kind == Event::Kind::kRestore;
  });
  // The node has committed and compacted the entry in one step.
  return guest.leads() && !restores ? guest.TermAt(index) : std::nullopt;
}

// True if the status has a snapshot that ends with an entry of `term`, the
// guest has another entry there, and the log continues after the snapshot.
bool ReplacesEntry(const Status& status, std::optional<raft::Term> term,
                   const Guest& guest) {
  if (!term || status.first <= guest.first_index() ||
      status.from + status.log.size() <= status.first) {
    return false;
  }
  return guest.TermAt(status.first - 1).value_or(*term) != *term;
}

// True if the step's leader commits an entry that the leader of a later term
// lacks. The invariant leader_completeness judges only elections, so this order
// of the same events would be reported as one of its consequences.
bool CommitsAfterElection(const invariants::Step& step, const World& world) {
  const raft::Index index = step.after.commit;
  if (step.after.role != raft::Role::kLeader || index <= step.before.commit) {
    return false;
  }
  const std::optional<raft::Term> term = step.log->TermAt(index);
  if (!term) return false;
  const invariants::Ghost& ghost = world.ghost;
  return std::ranges::any_of(ghost.leaders, [&](const auto& leader) {
    if (leader.term <= step.after.term) return false;
    const Guest& later = GuestOf(world, leader.node);
    if (index >= later.first_index()) return later.TermAt(index) != term;
    // It has compacted its log, and only committed entries are compacted.
    const raft::Term committed =
        index < ghost.committed.size() ? ghost.committed[index].term : 0;
    return committed != 0 && committed != term;
  });
}

// This library sends its responses in the order of their terms. Raft does not
// require that: a handler's thread may respond after the node has moved on.
bool IsLateResponse(const invariants::Violation& violation) {
  return violation.key == "response_term_decreased";
}

}  // namespace

// `finished` is the reply whose status takes effect, or null if only messages
// were sent.
void SubjectDoer::Observe(World& world, Guest& guest, const Reply* finished) {
  static const invariants::NodeMemory no_memory;
  const bool has_status = finished != nullptr && finished->status.has_value();
  if (!has_status && (labelled_.empty() || !guest.up())) return;
  const GuestLog log(guest);
  invariants::Step step;
  step.node = guest.id();
  step.restarted = !guest.up();
  step.before = guest.View();
  step.log = &log;
  step.memory = &no_memory;
  step.sent = labelled_;
  if (guest.up()) step.last_before = guest.LastEntry();
  guest.Peers(peers_before_);
  const raft::ConfState membership_before = guest.membership();
  raft::EntryList appended;
  if (finished != nullptr && finished->status) {
    const Status& status = *finished->status;
    const std::optional<raft::Term> term_before =
        TermBefore(*finished, status, guest, world.ghost);
    const bool replaced = ReplacesEntry(status, term_before, guest);
    LogDelta delta =
        guest.Update(status, rules_->Can(Capability::kLog), term_before);
    // The entries that it keeps follow another entry than before.
    if (replaced) delta.appended_from = status.first;
    step.truncated_from = delta.truncated_from;
    if (delta.appended_from != 0) {
      guest.Entries(delta.appended_from, guest.last_index() + 1, appended);
    }
    step.appended = {appended.data(), appended.size()};
  }
  step.after = guest.View();
  if (guest.leads()) ObserveLeader(world, guest, membership_before, step);
  resumed_term_.Observe(step, guest, ledger_, world.ghost);
  // The ghost state is in the fingerprints, so it changes only to avoid a
  // violation.
  if (rules_->Checks("log_matching")) {
    resumed_term_.ForgetRewritten(step, world.ghost);
  }
  if (!world.filter.following() && !rules_->Checks(kMissingEntry) &&
      rules_->Checks("leader_completeness") &&
      CommitsAfterElection(step, world)) {
    world.filter.SkipKnown("leader_completeness", kMissingEntry);
    // The node has applied the entry earlier in this step.
    if (violation_ && violation_->invariant == "state_machine_safety") {
      violation_ = world.filter.Pass(violation_);
    }
    abandoned_ |= world.filter.ended();
  }
  goals_.Stepped(world, *rules_, step, membership_before,
                 has_status ? &*finished->status : nullptr);
  Check(world, step, membership_before);
}

void SubjectDoer::ObserveLeader(const World& world, const Guest& guest,
                                const raft::ConfState& before,
                                invariants::Step& step) {
  guest.Peers(peers_);
  step.peers = peers_;
  if (!invariants::BecameLeader(step)) {
    step.peers_before = peers_before_;
    return;
  }
  const raft::ConfState& now = guest.membership();
  step.elected_voter = raft::Contains(before.voters, guest.id()) ||
                       guest.configuration().voters.Contains(guest.id());
  // elected_by_its_log needs the voters and the log of the election itself.
  const bool knows_log =
      step.last_before.term != 0 || step.last_before.index == 0;
  if (step.restarted || before != now || !knows_log) return;
  step.voters = {now.voters.data(), now.voters.size()};
  for (const raft::NodeId id : now.voters) {
    const Member& voter = world.member(id);
    if (!voter.up()) continue;
    auto peer = std::ranges::find(peers_, id, &invariants::PeerView::id);
    if (peer == peers_.end()) {
      peer = peers_.insert(peer, {.id = id, .active = true});
    }
    peer->term = voter.View().term;
    peer->last = voter.LastEntry();
    // A leader may send entries before the fsync that delays its status (thesis
    // §10.2.1). They have replaced the log with which the voter voted.
    if (peer->last.term >= step.after.term) peer->last = {};
  }
  step.peers = peers_;
}

void SubjectDoer::Check(World& world, const invariants::Step& step,
                        const raft::ConfState& membership_before) {
  // A node may start as the leader, with a commit index from its disk. It may
  // also have compacted the entry that it committed.
  const bool commit_unclear =
      step.restarted || step.after.commit < step.after.first_index;
  const invariants::Occasions occasions = invariants::OccasionsOf(step);
  for (const invariants::Invariant* invariant : rules_->step_invariants()) {
    if (stopped()) break;
    if ((invariant->occasions & occasions) == 0 ||
        (commit_unclear && invariant->check == invariants::CommitsOwnTerm)) {
      continue;
    }
    auto violation = invariant->check(step, world.ghost);
    if (violation && !IsLateResponse(*violation) &&
        !resumed_term_.Excuses(*violation)) {
      Report(world, std::move(violation));
    }
  }
  if (rules_->checks_elections() && !stopped()) {
    Report(world, CheckElectionQuorum(world, step, membership_before,
                                      holders_.changed()));
  }
  if (rules_->checks_quorums() && !stopped()) {
    Report(world, holders_.Check(step, GuestOf(world, step.node),
                                 membership_before, world.ghost));
  }
  world.record.highest_commit =
      std::max(world.record.highest_commit, step.after.commit);
  invariants::Remember(step, world.ghost);
  holders_.ForgetCommitted(world.ghost);
}

}  // namespace harness::subject

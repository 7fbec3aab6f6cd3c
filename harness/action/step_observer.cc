#include "harness/action/step_observer.h"

#include <algorithm>
#include <new>
#include <optional>
#include <span>
#include <type_traits>

#include "harness/action/change.h"
#include "invariants/ghost.h"
#include "invariants/remember.h"
#include "raft/base/inlining.h"
#include "raft/core/read_only.h"
#include "raft/core/voted_log.h"

namespace harness {
namespace {

// What the sender of a refusal knows to be committed (raft/core/raft.h).
std::optional<raft::EntryId> ClaimIn(const raft::Message& message) {
  const bool refuses =
      message.reject && (message.type == raft::MessageType::kVoteResp ||
                         message.type == raft::MessageType::kPreVoteResp);
  if (!refuses) return std::nullopt;
  const std::optional<raft::Term> term = raft::DecodePosition(message.context);
  if (!term) return std::nullopt;
  return raft::EntryId{.term = *term, .index = message.commit};
}

// The end of the log that its sender voted for.
std::optional<raft::EntryId> VotedLogIn(const raft::Message& message) {
  if (message.type != raft::MessageType::kVoteResp || message.reject) {
    return std::nullopt;
  }
  return raft::DecodeVotedLog(message.context);
}

// Up to where the log reaches that it speaks of.
raft::Index LastIn(const raft::Message& message) {
  if (message.snapshot != nullptr) return message.snapshot->index;
  return message.index + message.entries.size();
}

invariants::Delivered FactsOf(const raft::Message& message) {
  return {
      .type = message.type,
      .from = message.from,
      .term = message.term,
      .index = message.index,
      .log_term = message.log_term,
      .commit = message.commit,
      .last = LastIn(message),
      .reject = message.reject,
      .for_transfer = message.context.view() == invariants::kTransferContext,
      .claimed = ClaimIn(message),
      .voted_log = VotedLogIn(message)};
}

}  // namespace

RAFT_INLINE void StepObserver::Clear() {
  output_.Clear();
  began_.clear();
  answered_.clear();
  appended_.clear();
  // In place, and without parentheses: assigning, or zeroing first, would write
  // its kilobyte twice.
  static_assert(std::is_trivially_destructible_v<invariants::Step>);
  new (&step_) invariants::Step;
}

// Before the node is touched.
void StepObserver::Begin(const World& world, raft::NodeId node) {
  const DrivenMember& replica = world.driven(node);
  step_.node = node;
  asks_ = "the inspection before the step";
  step_.before = replica.View();
  step_.atomic = world.setup().drive == static_cast<uint64_t>(Drive::kAtomic);
  step_.election_tick = replica.setup().election_tick;
  step_.extended = true;
  step_.heartbeat_tick = world.setup().heartbeat_tick;
  step_.cluster_size = world.setup().total();
  follows_reads_ = step_.atomic || world.can(Capability::kInputQueue);
  step_.hard_state_before = replica.DurableHardState();
  if (replica.leads()) replica.Peers(peers_before_);
  if (replica.up()) BeginUp(replica);
  asks_ = "the action";
}

void StepObserver::BeginUp(const DrivenMember& replica) {
  last_before_ = replica.LastEntry();
  unstable_before_ = replica.UnstableFrom();
  step_.checks_quorum = replica.checks_quorum();
  step_.accepted_before = replica.AcceptedSnapshot();
  step_.steps_down = replica.steps_down();
  step_.membership_before = &replica.shown_membership();
}

RAFT_INLINE void StepObserver::BeginDelivery(const World& world,
    const raft::Message& message) {
  const DrivenMember& now = world.driven(step_.node);
  step_.delivered = FactsOf(message);
  if (message.type == raft::MessageType::kProp &&
      HoldChanges({message.entries.data(), message.entries.size()})) {
    BeginChanges(world, step_.node);
  }
  counted_before_ =
      step_.delivered->voted_log.has_value() && now.CountsVoteOf(message.from);
  if (now.leads() && message.type == raft::MessageType::kAppResp) {
    step_.idle_before = step_.atomic || now.IsIdle();
  }
  step_.asks_sender = now.configuration().voters.Contains(message.from);
  step_.is_voter = now.configuration().voters.Contains(step_.node);
  if (follows_reads_) NoteReadIn(message, now);
}

// Before it is asked for changes.
void StepObserver::BeginChanges(const World& world, raft::NodeId node) {
  const DrivenMember& replica = world.driven(node);
  if (!replica.leads()) return;
  step_.asked_under = step_.membership_before;
  step_.pending_changes = replica.UnappliedChanges();
  const uint64_t all = world.setup().disable_conf_change_validation;
  step_.appends_all_changes = (all >> (node - 1) & 1) != 0;
}

// After it was.
void StepObserver::Observe(const World& world) {
  const DrivenMember& replica = world.driven(step_.node);
  log_.Show(replica);
  step_.after = replica.View();
  step_.log = replica.up() ? &log_ : nullptr;
  step_.memory = &replica.memory();  // It may have been copied.
  step_.durable = replica.Durable();
  step_.hard_state = replica.DurableHardState();
  step_.limits = replica.Limits();
  step_.by_lease = replica.reads_by_lease();
  step_.sent = output_.sent;
  step_.applied = {output_.applied.data(), output_.applied.size()};
  step_.accepted_when_handed_out = output_.accepted_when_handed_out;
  step_.installed = output_.installed.get();
  step_.proposed = {output_.proposed.data(), output_.proposed.size()};
  step_.events = output_.events;
  step_.crashed |= output_.halted;
  step_.resources = output_.resources;
  step_.panic = output_.panic;
  step_.impossible = output_.impossible;
  ObserveLog(replica);
  if (replica.up()) {
    ObserveWork(replica);
    ObserveElection(world, replica);
    ObserveLeader(world, replica);
    ObserveState(replica);
  }
}

// What is left to do, and what counts as durable.
void StepObserver::ObserveWork(const DrivenMember& replica) {
  step_.applying_bytes = replica.ApplyingBytes();
  step_.accepted_snapshot = replica.AcceptedSnapshot();
  step_.heard_write = output_.heard_write;
  step_.skipped_bytes = output_.skipped_bytes;
  step_.trusts_more =
      step_.before.up && replica.UnstableFrom() > unstable_before_;
  if (!replica.AwaitsRestore()) {
    step_.unstable_from = replica.UnstableFrom();
    step_.stable_term = replica.DurableTermAt(step_.unstable_from - 1);
  }
  const bool of_old_term =
      step_.delivered && step_.delivered->term < step_.before.term;
  if (of_old_term) {
    step_.tells_old_leader =
        replica.TellsOldLeader(step_.delivered->from, step_.delivered->term);
  }
  step_.idle = step_.atomic || replica.IsIdle();
}

void StepObserver::ObserveElection(const World& world, const DrivenMember& replica) {
  if (invariants::BecameLeader(step_)) {
    step_.elected_voter = replica.configuration().voters.Contains(replica.id());
    for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
      const DrivenMember& other = world.driven(id);
      if (id == step_.node || !other.HoldsLease() || other.clock_lags()) continue;
      if (other.View().term < step_.after.term) step_.leaseholder = id;
    }
  }
  if (step_.delivered && step_.delivered->voted_log && !counted_before_) {
    step_.counts_vote = invariants::BecameLeader(step_) ||
                        replica.CountsVoteOf(step_.delivered->from);
  }
  if (step_.before.role == raft::Role::kFollower &&
      step_.after.role != raft::Role::kFollower && step_.before.up) {
    step_.committed_changes =
        replica.ChangesIn(step_.before.applied + 1, step_.before.commit + 1);
    // Of changes that overlap, a later one shows nothing of those before it.
    if (world.setup().overlapping_changes == 0) {
      step_.later_changes = replica.ChangesIn(step_.before.commit + 1,
                                              step_.before.last_index + 1);
    }
  }
}

void StepObserver::ObserveLeader(const World& world, const DrivenMember& replica) {
  const bool leads = step_.after.role == raft::Role::kLeader;
  const bool led = step_.before.role == raft::Role::kLeader;
  if (!leads && !led) return;
  if (led && !step_.elected_voter) step_.peers_before = peers_before_;
  const raft::JointVoters& voters = replica.configuration().voters;
  step_.voters = {voters.incoming.data(), voters.incoming.size()};
  step_.voters_outgoing = {voters.outgoing.data(), voters.outgoing.size()};
  if (!leads) return;
  step_.holds_lease = replica.HoldsLease();
  replica.Peers(peers_);
  for (invariants::PeerView& peer : peers_) {
    peer.term = 0;
    peer.last = {};
    if (!world.Knows(peer.id)) {
      peer.durable = {};
      peer.promises = false;
      continue;
    }
    const DrivenMember& other = world.driven(peer.id);
    peer.durable = other.Durable();
    peer.promises = other.Promises() || replica.clock_lags();
    if (!step_.elected_voter) continue;
    peer.term = other.up() ? other.View().term : peer.durable.term;
    peer.last = other.LogEnd();
  }
  step_.peers = peers_;
  // What a new leader found in its log others have appended.
  const bool may_overlap = world.setup().overlapping_changes != 0;
  if (HoldChanges(step_.appended) && !step_.restarted && !step_.elected_voter &&
      !may_overlap) {
    step_.unapplied_changes = replica.UnappliedChanges();
  }
}

// The state machine, if it may have changed.
void StepObserver::ObserveState(const DrivenMember& replica) {
  if (step_.applied.empty() && step_.installed == nullptr && !step_.restarted) {
    return;
  }
  step_.state_hash = replica.StateHash();
  const bool changes = step_.installed != nullptr || step_.restarted ||
                       HoldChanges(step_.applied);
  if (!changes || step_.after.applied == 0) return;
  ObserveChanges(replica);
  step_.membership = &replica.membership();
  node_membership_ = replica.NodeMembership();
  step_.node_membership = node_membership_ ? &*node_membership_ : nullptr;
}

// What became of the changes among what was applied.
void StepObserver::ObserveChanges(const DrivenMember& replica) {
  if (step_.installed != nullptr) {
    step_.membership_began = &step_.installed->conf_state;
  } else if (step_.restarted) {
    snapshot_membership_ = replica.SnapshotMembership();
    step_.membership_began = &snapshot_membership_;
  } else {
    step_.membership_began = step_.membership_before;
  }
  for (const Output::FailedChange& failed : output_.failed_changes) {
    for (invariants::AskedChange& asked : output_.asked_changes) {
      asked.failed |= asked.index == failed.index;
    }
  }
  step_.asked_changes = output_.asked_changes;
}

// What the step did to the log that the node sees.
void StepObserver::ObserveLog(const DrivenMember& replica) {
  if (!replica.up()) return;
  const raft::Index first = step_.after.first_index;
  const raft::Index last = step_.after.last_index;
  if (step_.restarted) {
    replica.Entries(first, last + 1, appended_);
  } else {
    step_.last_before = last_before_;
    const raft::Index last_before = last_before_.index;
    raft::Index rewritten = replica.UnstableFrom();
    if (output_.written_from != 0) {
      rewritten = std::min(rewritten, output_.written_from);
    }
    // Another term at its end gives a cut away, and so does an entry that is
    // to be written again.
    const bool kept =
        last >= last_before &&
        (last_before + 1 < first ||
         log_.TermAt(last_before) == last_before_.term) &&
        (rewritten >= unstable_before_ || step_.accepted_before != 0 ||
         replica.AwaitsRestore() || step_.installed != nullptr);
    raft::Index from = last_before + 1;
    if (!kept) {
      // Where the conflict began is not known any more: at or after the first
      // entry that was written or is still to be written.
      from = std::min(rewritten, last_before);
      step_.truncated_from = std::max<raft::Index>(from, 1);
    }
    if (from > last) return;
    replica.Entries(std::max(from, first), last + 1, appended_);
  }
  step_.appended = {appended_.data(), appended_.size()};
}

}  // namespace harness

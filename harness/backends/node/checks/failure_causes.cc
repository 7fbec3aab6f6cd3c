#include "harness/backends/node/checks/failure_causes.h"

#include <algorithm>

#include "harness/backends/node/settings.h"
#include "invariants/milestones.h"

namespace harness::node_sim {
namespace {

using causes::CallKind;

bool HasWaited(const FailedCall& failed, uint64_t ticks) {
  return failed.observer.ticks() - failed.call.ticks_before >= ticks;
}

// The core's invariants check that a change is made if it is accepted and
// valid.
bool WasNotMade(const FailedCall& failed) {
  const Committed* const committed =
      failed.run.oracle.EntryAt(failed.answer.place);
  return committed != nullptr && committed->change &&
         !committed->change->made && committed->proposed == failed.call.change;
}

bool IsInvalid(const FailedCall& failed) {
  const SentCall& call = failed.call;
  const Settings& settings = failed.run.settings;
  if (call.kind == CallKind::kTransfer)
    return !failed.observer.KnowsAsVoter(call.to);
  if (failed.entry_bytes > settings.command_bytes_max) return true;
  if (call.kind != CallKind::kChange) return false;
  return WasNotMade(failed) ||
         (settings.old_changes != 0 &&
          (call.change.changes.size() != 1 ||
           call.change.transition != raft::ConfChangeTransition::kAuto));
}

// A voter that is not a member yet cannot have responded.
bool MayBeUnsafe(const FailedCall& failed) {
  const SentCall& call = failed.call;
  const Settings& settings = failed.run.settings;
  if (call.kind == CallKind::kTransfer) {
    return call.to != failed.node &&
           HasWaited(failed, settings.setup.election_tick);
  }
  const auto& changes = call.change.changes;
  return settings.ChecksChanges() && changes.size() > 1 &&
         std::ranges::count(changes, raft::ConfChangeType::kAddNode,
                            &raft::ConfChangeSingle::type) > 0;
}

}  // namespace

causes::Evidence EvidenceOf(const FailedCall& failed) {
  const SentCall& call = failed.call;
  const Settings& settings = failed.run.settings;
  return {
      .facts = failed.run.facts,
      .node = failed.node,
      .since = call.began_at,
      .peer = call.leader,
      .request = {.kind = call.kind,
                  .is_checked_change = call.kind == CallKind::kChange,
                  .leaves_joint = call.change.changes.empty(),
                  .is_invalid = IsInvalid(failed),
                  .is_unsafe = MayBeUnsafe(failed),
                  .is_overdue = HasWaited(failed, call.deadline_ticks),
                  .met_calls_max = call.met_calls_max,
                  .may_lack_space =
                      call.kind == CallKind::kCommand && settings.admit != 0,
                  .may_lose_result = settings.result_bytes_max != kAnyResults,
                  .may_have_stopped = failed.may_have_stopped}};
}

bool IsUndisturbedTimeout(const FailedCall& failed) {
  const SentCall& call = failed.call;
  const bool timed_out = call.kind == CallKind::kCapture
                             ? HasWaited(failed, call.deadline_ticks)
                             : failed.answer.reason == raft::Reason::kDeadline;
  if (!timed_out) return false;
  if (call.is_local() || call.kind == CallKind::kSnapshot) return true;
  return failed.run.world->record.milestones.Count(
             invariants::Milestone::kLinkFull) == call.drops_before &&
         !HasCause(causes::Cost::kSlowCall, EvidenceOf(failed));
}

}  // namespace harness::node_sim

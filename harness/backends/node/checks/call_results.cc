#include "harness/backends/node/checks/call_results.h"

#include <string>
#include <utility>

#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/events.h"
#include "harness/backends/node/result_text.h"
#include "invariants/milestones.h"

namespace harness::node_sim {

using invariants::Milestone;

void CallResults::Succeeded(const SentCall& call, const raft::Answer& answer) {
  switch (call.kind) {
    case SentCall::Kind::kCommand:
      return CommandApplied(call, answer);
    case SentCall::Kind::kRead:
      return ReadAnswered(call, answer);
    case SentCall::Kind::kChange:
      return ChangeApplied(call, answer);
    case SentCall::Kind::kTransfer:
      return TransferDone(call, answer);
    case SentCall::Kind::kSnapshot:
      return SnapshotTaken(call, answer);
    case SentCall::Kind::kLocalRead:
      if (!CheckQuery(call, answer)) return;
      run_.events.Reach(Milestone::kLocalReadAnswered);
      return CheckLocal(call, "answers a local read", answer.place.index);
    case SentCall::Kind::kCapture:
      return;
  }
}

void CallResults::Respond(const SentCall& call, const raft::Answer& answer,
                          uint64_t position) {
  run_.operations.Respond(*call.operation, answer.value);
  if (run_.events.takes_notes()) {
    run_.events.Note("{}{}", TextPrefix(call.operation->command),
                     ResultText(run_.workload, call.operation, answer.value));
  }
  run_.events.Report(run_.ledger.Answered(node_, call.id, position));
  World& world = *run_.world;
  const uint64_t client = call.operation->client();
  const harness::Call* const open = world.clients.OpenCall(client);
  if (open == nullptr || run_.events.violated() ||
      CommandNumber(client, open->command.sequence) !=
          call.operation->command) {
    return;
  }
  HistoryEvent& event = *world.record.Find(client, open->command.sequence);
  event.answered_at = world.record.actions;
  event.index = position;
  event.outcome.ok = true;
  world.clients.Answer(client, event.outcome);
}

void CallResults::CommandApplied(const SentCall& call,
                                 const raft::Answer& answer) {
  const Committed* const committed = run_.oracle.EntryAt(answer.place);
  if (committed == nullptr ||
      committed->operation != &run_.operations.all()[call.operation->sent_as]) {
    run_.events.Violate(kAnswersAreTrue, "node.other_entry",
                        "node {} reports {} as applied at index {} in term {}, "
                        "but the committed log does not have it there",
                        node_, run_.operations.Describe(*call.operation),
                        answer.place.index, answer.place.term);
  } else if (answer.value != committed->result) {
    const ResultTexts texts = Contrast(run_.workload, call.operation,
                                       answer.value, committed->result);
    run_.events.Violate(kAnswersAreTrue, "node.other_result",
                        "node {} returns {} for entry {}, but the state "
                        "machine returned {}",
                        node_, texts.actual, answer.place.index,
                        texts.expected);
  } else {
    probe_.Acknowledged(
        {.client = call.operation->client(), .index = answer.place.index});
    Respond(call, answer, committed->commands);
  }
}

std::optional<size_t> CallResults::CheckQuery(const SentCall& call,
                                              const raft::Answer& answer) {
  const auto result = machine_.TakeResult(*call.operation);
  if (result && result->value == answer.value &&
      result->position == run_.oracle.PositionAt(answer.place.index)) {
    return result->position;
  }
  run_.events.Violate(kAnswersAreTrue, "node.other_read",
                      "node {} answers a read with {} at index {}, which is "
                      "not what its state machine returned there",
                      node_,
                      ResultText(run_.workload, call.operation, answer.value),
                      answer.place.index);
  return std::nullopt;
}

void CallResults::ReadAnswered(const SentCall& call,
                               const raft::Answer& answer) {
  const std::optional<size_t> position = CheckQuery(call, answer);
  if (!position) return;
  const CommittedLog& log = run_.oracle.log();
  if (*position < call.committed_before) {
    run_.events.Violate("reads_are_fresh", "node.stale",
                        "node {} answers a read at index {}, but entry {} was "
                        "applied before the read began",
                        node_, answer.place.index,
                        log[call.committed_before - 1].entry.index);
  }
  reads_.CheckReadContact(call.began_tick);
  reads_.CheckReadConfirmation(*call.operation);
  Respond(call, answer, *position == 0 ? 0 : log[*position - 1].commands);
}

void CallResults::ChangeApplied(const SentCall& call,
                                const raft::Answer& answer) {
  const Committed* const committed = run_.oracle.EntryAt(answer.place);
  if (committed != nullptr && committed->change && committed->change->made &&
      committed->proposed == call.change) {
    if (run_.settings.old_changes == 0 &&
        !run_.settings.waivers().may_lose_quorum)
      run_.promise.Returned(answer.place.index, committed->change->members);
    return;
  }
  run_.events.Violate(kAnswersAreTrue, "node.change_not_made",
                      "node {} reports a membership change as made at index "
                      "{}, but it was not",
                      node_, answer.place.index);
}

// A local result may be old, but not older than the node was at the call.
void CallResults::CheckLocal(const SentCall& call, std::string_view what,
                             raft::Index index) {
  if (index < call.applied_before) {
    run_.events.Violate(kAnswersAreTrue, "node.older_state",
                        "node {} {} at index {}, but it had applied index {} "
                        "before the call",
                        node_, what, index, call.applied_before);
  } else if (call.is_local() && run_.member(node_).AwaitsRefill()) {
    run_.events.Violate("repaired_members_abstain", "local_read",
                        "node {} {} after a repair, before it is refilled",
                        node_, what);
  }
}

// The function of a picture runs on a thread of the caller.
void CallResults::Captured(const SentCall& call, const raft::PictureAt& state) {
  CheckLocal(call, "captures its state", state.place.index);
  raft::Result<std::string> bytes;
  process_.executor().RunAs(WorkerId::kSnapshot,
                            [&] { bytes = BytesOf(state.picture); });
  if (!bytes) return;  // CheckedMachine has judged the error.
  run_.events.Reach(Milestone::kStateCaptured);
  const size_t position = run_.oracle.PositionAt(state.place.index);
  const raft::ConfState* const members = run_.oracle.MembersAt(position);
  if (machine_.last_written().position != position ||
      !run_.entries.contains({state.place.index, state.place.term}) ||
      (members != nullptr && *members != state.members)) {
    run_.events.Violate(kAnswersAreTrue, "node.other_capture",
                        "node {} returns a captured state for index {} in term "
                        "{}, but its data, term or membership is not the one "
                        "at that index",
                        node_, state.place.index, state.place.term);
  }
}

// A blocking call returns after the round, and the view may have moved on.
void CallResults::TransferDone(const SentCall& call,
                               const raft::Answer& answer) {
  const invariants::NodeView view = run_.member(node_).View();
  if (view.lead == call.to || (call.blocks && view.term > answer.place.term) ||
      (call.blocks && view.lead == raft::kNone)) {
    return;
  }
  run_.events.Violate(kAnswersAreTrue, "node.transfer_not_done",
                      "node {} reports a transfer to node {} as done, but that "
                      "node is not its leader in term {}",
                      node_, call.to, view.term);
}

void CallResults::SnapshotTaken(const SentCall& call,
                                const raft::Answer& answer) {
  CheckLocal(call, "reports a snapshot", answer.place.index);
  if (run_.workload.open_log != nullptr ||
      disk_.NewestSnapshot() >= answer.place.index) {
    return;
  }
  run_.events.Violate(kAnswersAreTrue, "node.snapshot_not_saved",
                      "node {} reports a snapshot at index {}, but its newest "
                      "file ends at index {}",
                      node_, answer.place.index, disk_.NewestSnapshot());
}

void CallResults::Compare(std::string_view what, uint64_t reported,
                          uint64_t actual) {
  if (reported == actual) return;
  run_.events.Violate(kAnswersAreTrue, "node.other_status",
                      "node {} reports {} as {}, but it is {}", node_, what,
                      reported, actual);
}

void CallResults::CheckReportedLeader() {
  const raft::Raft& core = probe_.driver().node().core();
  const auto& [leader, term] = process_.reported_leader();
  Compare("the leader to on_leader_change", leader, core.lead());
  if (leader != raft::kNone)
    Compare("the term to on_leader_change", term, core.term());
}

// The loop takes the status between its tasks, so only an idle node must have
// the same one afterwards.
void CallResults::CheckStatus() {
  raft::Node& node = process_.node();
  const bool was_idle = process_.IsIdle();
  const invariants::NodeView before = run_.member(node_).View();
  const raft::Configuration members = run_.member(node_).configuration();
  const raft::Glance glance = node.GetGlance();
  const raft::IdentityStatus identity = node.GetIdentity();
  Compare("its directory id to GetIdentity",
          identity.enabled ? identity.directory : 0,
          process_.IdentityFor(node_).directory);
  const raft::Result<raft::Status> status = node.GetStatus();
  if (!status) {
    if (!process_.failures().empty()) return;
    return run_.events.Violate(kAnswersAreTrue, "node.no_status",
                               "GetStatus fails on the running node {}: {}",
                               node_, status.error().Text());
  }
  if (!was_idle) return;
  run_.events.Reach(Milestone::kStatusCompared);
  Compare("its term to GetStatus", status->hard_state.term, before.term);
  Compare("its vote to GetStatus", status->hard_state.vote, before.vote);
  Compare("its commit index to GetStatus", status->hard_state.commit,
          before.commit);
  Compare("its leader to GetStatus", status->soft_state.lead, before.lead);
  Compare("its number of voters to GetStatus",
          status->configuration.voters.All().size(),
          members.voters.All().size());
  Compare("its term to GetGlance", glance.term, before.term);
  Compare("its leader to GetGlance", glance.soft_state.lead, before.lead);
  Compare("its commit index to GetGlance", glance.commit, before.commit);
  Compare("its applied index to GetGlance", glance.applied,
          probe_.driver().applied());
  Compare("its last index to GetGlance", glance.last, before.last_index);
}

// `has_room`: the call is within `calls_max`.
void CallResults::CheckWaitForLeader(bool has_room) {
  const raft::Result<raft::NodeId> leader = process_.node().WaitForLeader(1);
  if (!process_.failures().empty() || !run_.member(node_).up()) return;
  const raft::NodeId known = probe_.driver().node().core().lead();
  if (leader) {
    run_.events.Reach(Milestone::kLeaderAwaited);
    Compare("the leader to WaitForLeader", *leader, known);
    if (known != raft::kNone) return;
  } else if (known == raft::kNone || !has_room) {
    return;
  }
  run_.events.Violate(kAnswersAreTrue, "node.other_status",
                      "WaitForLeader {} on node {}, which knows {} leader",
                      leader ? "succeeds" : "fails", node_,
                      leader ? "no" : "a");
}

}  // namespace harness::node_sim

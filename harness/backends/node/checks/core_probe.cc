#include "harness/backends/node/checks/core_probe.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "harness/backends/node/checks/repair_checks.h"
#include "harness/world/replica_bytes.h"
#include "invariants/all.h"
#include "invariants/clients/reads_are_confirmed.h"
#include "invariants/milestones.h"
#include "invariants/node_invariants.h"
#include "invariants/remember.h"
#include "raft/base/check.h"
#include "raft/cluster/node/applier.h"
#include "raft/storage/memory_storage.h"

namespace harness::node_sim {
namespace {

using raft::DriverInput;

// One round of the loop handles many messages, so a view cannot tell which.
invariants::Violation WithTrigger(invariants::Violation violation,
                                  const invariants::Step& step) {
  if (const auto& input = step.delivered;
      input && violation.message.from == raft::kNone) {
    violation.message = {input->from, step.node,    input->type,
                         input->term, input->index, /*is_trigger=*/true};
  }
  return violation;
}

const invariants::Checker& NodeChecker() {
  static const std::vector<invariants::Invariant> rows = [] {
    std::vector<invariants::Invariant> all;
    std::ranges::copy_if(invariants::All(), std::back_inserter(all),
                         [](const invariants::Invariant& row) {
                           return invariants::WhyNotForNode(row.name).empty();
                         });
    return all;
  }();
  static const invariants::Checker checker(rows);
  return checker;
}

// Reading the entries would load them into the log's cache, so only their terms
// are read.
raft::MemoryStorage ContentsOf(const raft::Storage& log, raft::Index snapshot,
                               const RunState& run) {
  const raft::InitialState initial = log.Load().value();
  const raft::Index before = log.FirstIndex() - 1;
  raft::MemoryStorage found;
  auto start = std::make_shared<raft::Snapshot>();
  start->index = before;
  start->term = log.TermAt(before).value_or(0);
  start->conf_state = initial.conf_state;
  (void)found.ApplySnapshot(std::move(start));
  for (raft::Index index = before + 1; index <= log.LastIndex(); ++index) {
    const auto entry = run.entries.find({index, log.TermAt(index).value_or(0)});
    RAFT_CHECK(entry != run.entries.end(),
               "the log has an entry at index {} that no node wrote", index);
    found.Append({&entry->second, 1});
  }
  (void)found.CreateSnapshot(snapshot, initial.conf_state, {});
  found.SetHardState(initial.hard_state);
  return found;
}

}  // namespace

void CoreProbe::Started(bool repaired) {
  NodeMember& member = run_.member(id_);
  if (repaired) {
    CheckRepairedStart(run_, id_, core().term());
    member.mutable_disk().Load(ContentsOf(*log_, 0, run_));
  }
  const raft::Index durable =
      std::min(member.Durable().last_index,
               std::exchange(member.untouched(), raft::kUnlimited));
  if (log_->LastIndex() < durable) {
    run_.events.Violate("persists_before_sending", "node.entries",
                        "node {} restarts with a log that ends at index {}, "
                        "but index {} was durable",
                        id_, log_->LastIndex(), durable);
  }
  const raft::Index state = machine_.opened_at().value_or(0);
  if (core().log().committed() < state) {
    run_.events.Violate("commit_never_retreats", "node.behind_state",
                        "node {} restarts with the commit index {}, but its "
                        "state has applied index {}",
                        id_, core().log().committed(), state);
  }
  loaded_ = driver_->applied();
  Open();
  // A node takes its commit index from a state on disk without storing it. A
  // power cut may then take both back.
  RaisedCommit& raised = member.raised_commit();
  raft::Index& stored = step_.hard_state_before.commit;
  if (stored == raised.to) stored = raised.from;
  raised = {.from = std::min(stored, state), .to = state};
  member.mutable_memory() = {};
  member.mutable_disk().Load(ContentsOf(*log_, loaded_, run_));
  member.Start(*driver_);
  step_.restarted = true;
  Close();
  // The lease promise of the last process binds this one, too. A node that has
  // never stored a term has sent none.
  if (member.View().term != 0 &&
      member.promise_left() > member.memory().promise) {
    member.mutable_memory().promise = member.promise_left();
    run_.events.Reach(invariants::Milestone::kPromiseOutlivedTimeout);
  }
}

void CoreProbe::Acknowledged(const invariants::Answer& answer) {
  if (!is_open_) Open();
  answered_.push_back(answer);
}

// A workload's own log need not report the end of a read. A membership change
// may wait for a write that such a log or a full disk holds back.
void CoreProbe::CheckIdle() const {
  const bool has_own_log = run_.workload.open_log != nullptr;
  const auto& batches = run_.member(id_).handed_out().batches;
  if (!batches.empty() && !batches.front().entries.empty() &&
      !(MayWaitForTheLog() && (has_own_log || disk_.damage().full))) {
    run_.events.Violate("progress", "node.idle_with_batch",
                        "no thread of node {} has a task, but the entries from "
                        "index {} on were handed to the apply thread and are "
                        "not applied",
                        id_, batches.front().entries.front().index);
  }
  if (has_own_log) return;
  replication_.CheckIdle(run_.member(id_).View(), driver_->conf_state());
}

bool CoreProbe::MayWaitForTheLog() const {
  const auto& batches = run_.member(id_).handed_out().batches;
  return !batches.empty() && !batches.front().entries.empty() &&
         batches.front().entries.front().type != raft::EntryType::kNormal;
}

void CoreProbe::Open() {
  Clear();
  Begin(*run_.world, id_);
  is_open_ = true;
  resumes_ = false;
  messages_ = core().messages().size();
  messages_after_append_ = core().messages_after_append().size();
  read_states_ = core().read_states().size();
  applying_ = 0;
}

bool CoreProbe::Reopen() {
  Close();
  facts_.Observe();
  if (!run_.events.violated() && run_.member(id_).up()) Open();
  return is_open_;
}

void CoreProbe::Stepping(DriverInput input, const raft::Message* message) {
  const bool is_open = Reopen();
  // Deadlines also expire in the round in which the core has failed.
  if (input == DriverInput::kTick) facts_.CountTick();
  if (!is_open) return;
  NodeMember& member = run_.member(id_);
  if (input == DriverInput::kTick) {
    step_.ticks = 1;
    ticked_ = true;
    member.missed_ticks() -= std::min<uint64_t>(member.missed_ticks(), 1);
  } else if (input == DriverInput::kHear) {
    output_.NoteHeard({&driver_->answers().front(), 1});
  } else if (input == DriverInput::kDurable && !driver_->appending().empty()) {
    BeginDurable();
  } else if (input == DriverInput::kFinishApplying) {
    BeginFinishing();
  } else if (input == DriverInput::kResumeReplication) {
    resumes_ = true;
  } else if (message != nullptr) {
    BeginCall(*message);
  }
}

void CoreProbe::BeginCall(const raft::Message& call) {
  if (call.type == raft::MessageType::kProp) {
    facts_.changes().Stepping(call, core());
    BeginChanges(*run_.world, id_);
    output_.NoteProposed(call.entries);
  } else if (follows_reads_) {
    const CallId read = DecodeCall(call.entries.front().data);
    BeginRead({id_, read.client, read.sequence});
  }
}

// A task of an interrupted round has finished once an fsync has followed it.
uint64_t CoreProbe::FinishedAppendTasks() const {
  if (!executor_.IsSuspended(WorkerId::kAppend))
    return executor_.taken(WorkerId::kAppend);
  return std::max(executor_.round(WorkerId::kAppend).first - 1,
                  disk_.synced_tasks());
}

// A DiskLog's report counts only if the append worker has finished the write.
// The next start shows whether it was true.
void CoreProbe::BeginDurable() {
  if (!waiting_writes_.empty() &&
      (run_.workload.open_log != nullptr ||
       waiting_writes_.front() <= FinishedAppendTasks())) {
    waiting_writes_.pop_front();
    NodeMember& member = run_.member(id_);
    (void)member.mutable_disk().Sync(output_);
    if (waiting_writes_.empty()) member.untouched() = raft::kUnlimited;
  }
  const raft::SnapshotPtr& snapshot = driver_->appending().front().snapshot;
  if (snapshot != nullptr && snapshot->index > step_.before.applied) {
    output_.installed = snapshot;
  }
}

// A snapshot, or the change that began the batch, may have passed its entries.
void CoreProbe::BeginFinishing() {
  stalled_ticks_ = 0;
  auto& batches = run_.member(id_).handed_out().batches;
  if (batches.empty() || driver_->applying().empty()) return;
  for (const raft::Entry& entry : batches.front().entries) {
    if (entry.index > step_.before.applied) output_.applied.push_back(entry);
  }
  output_.accepted_when_handed_out = batches.front().accepted_snapshot;
  batches.erase(batches.begin());
  applying_ = driver_->applying().size();
  const raft::EntryList& oldest = driver_->applying().front().entries;
  applying_payload_ = invariants::PayloadBytes({oldest.data(), oldest.size()});
}

void CoreProbe::HandedOut(const raft::Batch& batch) {
  run_.log_checks.HandedOut(batch);
  run_.call_entries.HandedOut(batch);
  facts_.process().HandedOut(batch);
  if (!is_open_) return;
  NodeMember& member = run_.member(id_);
  auto& out = member.handed_out().batches.emplace_back();
  out.entries.assign(batch.entries.begin(), batch.entries.end());
  out.accepted_snapshot = member.memory().accepted;
  const size_t batches = member.handed_out().batches.size();
  if (batches == run_.settings.batches_max) {
    run_.events.Reach(invariants::Milestone::kBatchesAtLimit);
  } else if (batches > run_.settings.batches_max) {
    run_.events.Violate(kResourcesAreBounded, "batches",
                        "node {} has {} unfinished batches, but batches_max is "
                        "{}",
                        id_, batches, run_.settings.batches_max);
  }
  if (!batch.change) return;
  // The core uses the new membership from now on.
  output_.applied.push_back(batch.entries.front());
  member.HandOutChange(batch.entries.front().index);
  invariants::AskedChange asked = machine_.last_asked();
  const raft::Index index = batch.entries.front().index;
  if (index <= machine_.opened_at().value_or(0)) {
    asked = {.index = index, .accepted = run_.accepted[index]};
    if (!asked.accepted) {
      run_.events.Reach(invariants::Milestone::kRefusalReplayed);
    }
  }
  asked.failed = asked.accepted && !batch.change->made;
  output_.asked_changes.push_back(asked);
}

void CoreProbe::Heard(const raft::Message& message) {
  read_checks_.Heard(message);
  goals_.Heard(message);
  replication_.OnReceived(message);
  facts_.changes().Stepping(message, core());
  if (!Reopen()) return;
  facts_.process().Heard(message);
  BeginDelivery(*run_.world, message);
  if (message.type == raft::MessageType::kProp) {
    output_.NoteProposed(message.entries);
  }
}

void CoreProbe::Rejected(const raft::Error& error) {
  if (error.code == raft::ErrorCode::kImpossible) {
    output_.impossible = error.Text();
  }
}

void CoreProbe::Said(const raft::Message& message) {
  output_.sent.push_back(message);
  // The node has added its applied index to the core's message.
  if (message.type == raft::MessageType::kHeartbeatResp)
    output_.sent.back().index = 0;
  read_checks_.Said(message);
  goals_.Said(message);
  facts_.process().Said(message);
  replication_.OnSent(message);
  run_.call_entries.Said(id_, message);
}

void CoreProbe::Wrote(const raft::SnapshotPtr& snapshot,
                      std::span<const raft::Entry> entries,
                      const raft::HardState* hard_state) {
  goals_.Wrote(snapshot, entries);
  facts_.process().Wrote(snapshot);
  if (!is_open_) return;
  if (snapshot != nullptr &&
      std::ranges::any_of(driver_->appending(), [](const raft::Message& write) {
        return write.snapshot != nullptr;
      })) {
    run_.events.Violate(
        kResourcesAreBounded, "unwritten_snapshots",
        "node {} queues the snapshot at index {} behind another "
        "one for its log",
        id_, snapshot->index);
  }
  raft::Index& untouched = run_.member(id_).untouched();
  if (snapshot != nullptr) loaded_ = snapshot->index;
  if (snapshot != nullptr) untouched = std::min(untouched, loaded_);
  if (!entries.empty()) untouched = std::min(untouched, entries[0].index - 1);
  for (const raft::Entry& entry : entries) {
    run_.entries.try_emplace({entry.index, entry.term}, entry);
    run_.call_entries.Wrote(entry);
    run_.promise.Wrote(entry);
  }
  if (!entries.empty()) output_.written_from = entries.front().index;
  // Raft needs an fsync unless only the commit index has changed.
  Disk& disk = run_.member(id_).mutable_disk();
  const raft::HardState& last = disk.seen().hard_state();
  const bool waits = snapshot != nullptr || !entries.empty() ||
                     (hard_state != nullptr && (hard_state->term != last.term ||
                                                hard_state->vote != last.vote));
  (void)disk.Write(snapshot, entries, hard_state, waits, output_);
  if (!waits) return;
  waiting_writes_.push_back(executor_.taken(WorkerId::kAppend) +
                            executor_.queued(WorkerId::kAppend) + 1);
}

void CoreProbe::CheckStallIsReported(const raft::Glance& glance) {
  constexpr uint64_t kTimeouts = 3;
  const uint64_t rounds = executor_.rounds(WorkerId::kApply);
  const bool waits =
      std::exchange(apply_rounds_, rounds) == rounds &&
      glance.soft_state.role == raft::Role::kLeader &&
      !run_.member(id_).handed_out().batches.empty() &&
      (!MayWaitForTheLog() || executor_.queued(WorkerId::kAppend) +
                                      executor_.queued(WorkerId::kLoop) ==
                                  0);
  stalled_ticks_ = waits ? stalled_ticks_ + 1 : 0;
  // A report of stalled replication alone is about something else.
  const bool complains = glance.problems.stalled_replication
                             ? glance.complaint.contains("; ")
                             : !glance.complaint.empty();
  // The first tick may have preceded the batch, and the second begins the wait.
  if (stalled_ticks_ < 2 + (kTimeouts * core().config().election_tick) ||
      complains || glance.stopped) {
    return;
  }
  run_.events.Violate(
      "progress", "node.silent_stall",
      "the state machine of leader {} has not run for {} ticks, "
      "but the node reports no problem",
      id_, stalled_ticks_);
}

void CoreProbe::Rested(const raft::Glance& glance,
                       const raft::ConfState& members) {
  Close();
  facts_.Observe();
  if (!glance.stopped && run_.member(id_).up()) facts_.Rested();
  NoteVoters(run_.member(id_), id_, glance.applied, members);
  if (ticked_) CheckStallIsReported(glance);
  for (const raft::NodeId peer : glance.divergence.peers) {
    run_.events.Violate(kReplicasMatchReference, "digest",
                        "the digests of nodes {} and {} differ, although they "
                        "have applied the same entries",
                        id_, peer);
  }
  // A node that does not lead counts all missed ticks of a timer as one.
  if (std::exchange(ticked_, false) && run_.settings.manual_ticks == 0)
    run_.member(id_).missed_ticks() = 0;
  read_checks_.Rested(glance, members);
  goals_.Rested(glance);
}

void CoreProbe::FollowCompaction(NodeMember& member) {
  const raft::Index first = log_->FirstIndex();
  const raft::Index applied = driver_->applied();
  if (first <= member.disk().seen().FirstIndex() || applied + 1 < first) return;
  member.mutable_disk().Compact(applied, applied + 1 - first,
                                member.membership(), {}, output_);
}

// Shows the step as if its messages had left at once.
void CoreProbe::CheckCauses(NodeMember& member) {
  made_.clear();
  const auto add = [this](const auto& messages, size_t old) {
    for (; old < messages.size(); ++old) {
      if (messages[old].to != id_) made_.push_back(messages[old]);
    }
  };
  add(core().messages(), messages_);
  add(core().messages_after_append(), messages_after_append_);
  if (resumes_ && !made_.empty()) {
    run_.events.Reach(invariants::Milestone::kReplicationResumed);
  }
  for (const raft::Message& message : made_) {
    if (message.type != raft::MessageType::kApp || !message.entries.empty())
      continue;
    const auto* const peer = core().tracker().progress().Find(message.to);
    if (peer != nullptr && peer->state == raft::ProgressState::kProbe &&
        peer->append_paused && core().config().empty_repeated_probes) {
      run_.events.Reach(invariants::Milestone::kProbeRepeatedEmpty);
    }
  }
  if (step_.ticks != 0 && member.memory().promise > step_.ticks &&
      step_.before.role == raft::Role::kFollower &&
      step_.after.role != raft::Role::kFollower && !made_.empty()) {
    run_.events.Violate("persists_before_sending", "node.lease",
                        "node {} campaigns {} ticks before the end of its "
                        "lease promise",
                        id_, member.memory().promise - step_.ticks);
  }
  if (follows_reads_) {
    for (size_t i = read_states_; i < core().read_states().size(); ++i) {
      output_.reads.push_back(DecodeCall(core().read_states()[i].context));
    }
    ObserveReads(member, made_);
  }
  const auto sent = std::exchange(step_.sent, made_);
  const bool idle = std::exchange(step_.idle, true);
  step_.atomic = true;
  World& world = *run_.world;
  goals_.Stepped(step_);
  CheckAbstention(run_, step_);
  invariants::Note(step_, world.ghost, world.record.milestones);
  if (step_.delivered || step_.ticks != 0 || !made_.empty() ||
      step_.reads != nullptr || step_.after.transferee != raft::kNone) {
    for (const invariants::Invariant* row : invariants::CauseInvariants()) {
      if (auto found = row->check(step_, world.ghost))
        run_.events.Report(WithTrigger(*found, step_));
    }
  }
  if (step_.reads != nullptr) {
    invariants::TrackReads(step_, member.mutable_memory().reads);
  }
  step_.reads = nullptr;
  step_.atomic = false;
  step_.idle = idle;
  step_.sent = sent;
}

void CoreProbe::Close() {
  if (!std::exchange(is_open_, false) || run_.events.violated()) return;
  World& world = *run_.world;
  NodeMember& member = run_.member(id_);
  if (driver_->halted() || driver_->node().failure() != nullptr) {
    member.GoDown();
  } else {
    FollowCompaction(member);
  }
  // The core hears only of whole messages to the apply thread. The sum with the
  // applied entries wraps around to what it has heard of.
  const bool heard = driver_->applying().size() < applying_;
  output_.skipped_bytes = (heard ? applying_payload_ : 0) -
                          invariants::PayloadBytes(
                              {output_.applied.data(), output_.applied.size()});
  Observe(world);
  if (step_.after.up) step_.answered = answered_;
  if (step_.before.up && step_.after.up) CheckCauses(member);
  step_.reads = nullptr;
  if (auto first = NodeChecker().Check(step_, world.ghost)) {
    run_.events.Report(
        world.filter.PassStep(WithTrigger(*first, step_), step_, world.ghost));
    if (world.filter.ended()) run_.events.End();
  }
  const uint64_t timer = member.memory().timer;
  member.Remember(step_, world.ghost);
  // A restarted node ignores vote requests for the whole of its stored promise,
  // also those of its own term, and owes their senders no time.
  if (facts_.ticks() < core().config().earlier_promise && step_.delivered &&
      made_.empty()) {
    member.mutable_memory().yields = 0;
  }
  // CampaignTimer does not restart for a term without a vote or a leader.
  if (step_.before.up && step_.after.term > step_.before.term &&
      step_.after.vote == raft::kNone && step_.after.lead == raft::kNone) {
    member.mutable_memory().timer = timer;
  }
  world.record.highest_commit =
      std::max(world.record.highest_commit, step_.after.commit);
}

}  // namespace harness::node_sim

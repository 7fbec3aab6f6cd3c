#include "harness/backends/node/calls.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "harness/action/action.h"
#include "harness/backends/node/checks/failure_causes.h"
#include "harness/backends/node/events.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/node.h"
#include "raft/wire/conf_change_codec.h"

namespace harness::node_sim {
namespace {

// A callback from the loop, and inside it the refusal of its retry.
constexpr size_t kCallbackDepthMax = 2;

}  // namespace

std::string Calls::Describe(const Call& call) const {
  if (call.kind == Kind::kCapture) return "the capture of the state";
  if (call.kind == Kind::kLocalRead) {
    return fmt::format("the local read “{}”",
                       run_.operations.Describe(*call.operation));
  }
  if (call.operation != nullptr) {
    return fmt::format(
        "the {} “{}” of client {}", call.kind == Kind::kRead ? "read" : "write",
        run_.operations.Describe(*call.operation), call.operation->client());
  }
  if (call.kind == Kind::kTransfer)
    return fmt::format("the transfer to node {}", call.to);
  return call.kind == Kind::kChange ? "the membership change"
                                    : "the request for a snapshot";
}

std::vector<std::string> Calls::DescribeOpen() const {
  std::vector<std::string> lines;
  for (const Call* const call : open_) {
    if (!call->ended) lines.push_back(Describe(*call) + " is open");
  }
  return lines;
}

template <typename Check>
void Calls::Checking(const Call& call, const Check& check) {
  if (invariants::Violation* const found = run_.events.During(check)) {
    found->call = {.action = call.began_action, .text = Describe(call)};
  }
}

void Calls::NoteRequest(const Action& action, const Operation& operation) {
  const std::string text = run_.operations.Describe(operation);
  if (action.verb != Verb::kRetry) {
    run_.events.Note("{}{}", TextPrefix(operation.command), text);
  } else if (!operation.is_query && !run_.workload.retries) {
    run_.events.Note(
        "The workload has no retries, so this is a new command: {}.", text);
  }
}

// The action decides on a burst, so that minimizing does not move the bursts.
void Calls::Send(const Action& action, const harness::Call& sent) {
  const uint64_t command = CommandNumber(action.client, sent.command.sequence);
  const bool bursts =
      action.verb == Verb::kPropose && action.key == 1 && action.option == 1;
  const uint64_t count = 1 + (bursts ? settings_.burst : 0);
  for (uint64_t i = 0; i < count; ++i) {
    Operation& operation = run_.operations.Begin(action, command, sent.is_read);
    const uint64_t id = ++run_.calls;
    run_.ledger.Called(id, run_.operations.all()[operation.sent_as].command,
                       sent.is_read);
    if (i == 0) NoteRequest(action, operation);
    Begin({.kind = operation.is_query ? Kind::kRead : Kind::kCommand,
           .id = id,
           .operation = &operation,
           .retries_left = i == 0 ? settings_.callback_retries : 0});
  }
  if (count > 1) run_.events.Note("The client sends it {} times.", count);
}

void Calls::Change(raft::ConfChangeV2 change) {
  const uint64_t number = run_.operations.equal_bytes() ? 0 : ++run_.changes;
  change.context = raft::Payload("change " + std::to_string(number));
  Begin({.kind = Kind::kChange, .change = std::move(change)});
}

void Calls::Transfer(raft::NodeId to) {
  Begin({.kind = Kind::kTransfer, .to = to});
}

std::string Calls::DataOf(const Call& call) {
  if (call.kind == Kind::kChange) return raft::wire::Encode(call.change);
  return call.kind == Kind::kCommand ? Operations::Wrap(*call.operation) : "";
}

// A change of etcd's first format has a random number.
size_t Calls::EntryBytesMax(const Call& call) const {
  const auto& changes = call.change.changes;
  if (settings_.old_changes == 0 || changes.size() != 1)
    return DataOf(call).size();
  return raft::wire::Encode(raft::ConfChange{.id = UINT64_MAX,
                                             .type = changes[0].type,
                                             .node_id = changes[0].node_id,
                                             .context = call.change.context})
      .size();
}

// No client waits for it, so it has a number that no request of one has.
void Calls::ReadLocally(uint64_t key) {
  constexpr uint64_t kFirstSequence = uint64_t{1} << 40U;
  const uint64_t command =
      CommandNumber(1, kFirstSequence + run_.operations.all().size());
  Operation& query = run_.operations.Begin({.verb = Verb::kRead, .key = key},
                                           command, /*is_query=*/true);
  run_.events.Note("It calls ReadLocally: {}.",
                   run_.operations.Describe(query));
  Begin({.kind = Kind::kLocalRead, .operation = &query});
}

void Calls::WaitForLeader() {
  const bool has_room = CountOpen() < settings_.calls_max;
  is_blocked_ = true;
  results_.CheckWaitForLeader(has_room);
  is_blocked_ = false;
}

bool Calls::IsIdempotent(const Call& call) const {
  return call.kind == Kind::kCommand && run_.workload.retries &&
         settings_.idempotent != 0;
}

// The oracle and the ledger follow a command whose bytes are unique.
void Calls::NoteProposal(const Call& call) {
  if (call.kind == Kind::kChange) {
    run_.call_entries.Called(DataOf(call), /*counts_entries=*/true);
    facts_.ChangeArrived(call.change);
  }
  if (call.kind != Kind::kCommand) return;
  goals_.Proposing(*call.operation);
  if (IsIdempotent(call)) return;
  run_.call_entries.Called(
      DataOf(call),
      run_.workload.retries
          ? settings_.old_changes == 0 || settings_.delivers_at_most_once != 0
          : settings_.SendsEqualBytes());
}

void Calls::Propose(const Call& call, const raft::Done& done) {
  const raft::Payload command(DataOf(call));
  const size_t tasks = process_.executor().queued(WorkerId::kLoop);
  if (IsIdempotent(call)) {
    process_.node().ProposeIdempotent(command, call.deadline_ticks, done);
  } else {
    process_.node().Propose(command, call.deadline_ticks, done);
  }
  if (!call.ended && process_.executor().queued(WorkerId::kLoop) == tasks) {
    goals_.JoinedBatch(*call.operation);
  }
}

void Calls::Invoke(Call& call, const raft::Done& done) {
  raft::Node& node = process_.node();
  const uint64_t ticks = call.deadline_ticks;
  switch (call.kind) {
    case Kind::kCommand:
      return Propose(call, done);
    case Kind::kRead:
      return node.Read(Operations::Wrap(*call.operation), ticks, done);
    case Kind::kLocalRead:
      return node.ReadLocally(Operations::Wrap(*call.operation), ticks, done);
    case Kind::kChange:
      return node.Change(call.change, ticks, done, settings_.waivers());
    case Kind::kSnapshot:
      return node.TakeSnapshot(ticks, done);
    case Kind::kTransfer:
      return node.Transfer(call.to, ticks, done);
    case Kind::kCapture:
      return node.Capture(
          ticks, [this, &call, done](raft::Result<raft::PictureAt> state) {
            if (!state) {
              return done(raft::Refused(raft::Reason::kNone,
                                        std::string(state.error().Text())));
            }
            done({.outcome = raft::Outcome::kApplied});
            if (connected_ && !run_.events.violated())
              Checking(call, [&] { results_.Captured(call, *state); });
          });
  }
}

raft::Answer Calls::InvokeAndWait(const Call& call) {
  raft::Node& node = process_.node();
  const uint64_t ticks = call.deadline_ticks;
  switch (call.kind) {
    case Kind::kCommand:
      return node.Propose(raft::Payload(DataOf(call)), ticks);
    case Kind::kRead:
      return node.Read(Operations::Wrap(*call.operation), ticks);
    case Kind::kLocalRead:
      return node.ReadLocally(Operations::Wrap(*call.operation), ticks);
    case Kind::kChange:
      return node.Change(call.change, ticks, settings_.waivers());
    case Kind::kTransfer:
      return node.Transfer(call.to, ticks);
    default:
      return node.TakeSnapshot(ticks);
  }
}

// A request for a transfer is a fact for the earlier calls only.
void Calls::NoteCircumstances(Call& call) {
  facts_.Observe();
  run_.facts.Note(node_, Fact::kTransferRequested,
                  call.kind == Kind::kTransfer);
  if (call.kind == Kind::kTransfer) run_.facts.RequestTransfer(node_);
  call.began_at = run_.facts.Advance();
  facts_.Observe();
  call.ticks_before = facts_.ticks();
  call.drops_before =
      run_.world->record.milestones.Count(invariants::Milestone::kLinkFull);
  call.leader = probe_.driver().node().core().lead();
  call.met_calls_max = CountOpen() >= settings_.calls_max;
}

void Calls::Begin(Call call) {
  call.blocks = may_block_ != nullptr && depth_ == 0 && !IsIdempotent(call) &&
                call.kind != Kind::kCapture && may_block_();
  // In the liveness phase a call must outlast a round trip, and must not keep
  // its place among the open calls for long.
  call.deadline_ticks = call.blocks   ? 1
                        : run_.healed ? settings_.setup.election_tick
                                      : settings_.deadline_ticks;
  ++run_.begun;
  call.committed_before = run_.oracle.log().size();
  call.written_before = run_.call_entries.written();
  call.applied_before = probe_.driver().applied();
  call.began_tick = watcher_.now();
  call.began_action = run_.world->record.actions;
  NoteCircumstances(call);
  call.ticks_seen = 0;
  call.taken = false;
  call.ended = false;
  Call& open = calls_.emplace_back(std::move(call));
  const raft::Done done = [this, &open](raft::Answer&& answer) {
    if (!connected_) return;
    ++depth_;
    Checking(open, [&] { End(open, answer); });
    --depth_;
  };
  NoteProposal(open);
  if (open.blocks) {
    may_block_ = nullptr;
    open.retries_left = 0;
    run_.events.Note("The caller blocks.");
    is_blocked_ = true;
    raft::Answer answer = InvokeAndWait(open);
    is_blocked_ = false;
    done(std::move(answer));
    // An exception has cut the step short, and ends the process.
    if (process_.failures().empty()) probe_.EndStep();
    return;
  }
  open_.push_back(&open);
  const Call* const outer = std::exchange(invoking_, &open);
  Invoke(open, done);
  invoking_ = outer;
}

size_t Calls::CountOpen() const {
  return static_cast<size_t>(std::ranges::count(open_, false, &Call::ended)) +
         (is_blocked_ ? 1 : 0);
}

bool Calls::HasOpenRead() const {
  return std::ranges::any_of(open_, [](const Call* call) {
    return call->kind == Kind::kRead && !call->ended;
  });
}

// A blocking call may return after a later failure.
void Calls::End(Call& call, const raft::Answer& answer) {
  Events& events = run_.events;
  const auto worker = process_.executor().current();
  if (call.operation != nullptr && !call.is_local())
    goals_.Ended(*call.operation, answer);
  const bool had_ended = std::exchange(call.ended, true);
  CheckLimits(call, answer);
  if (!had_ended) CheckCause(call, answer);
  if (had_ended) {
    events.Violate(kCallsEndOnce, "twice", "node {} ends a call twice", node_);
  } else if (depth_ > kCallbackDepthMax) {
    events.Violate(kResourcesAreBounded, "callback_depth",
                   "node {} nests {} callbacks, so a callback that keeps "
                   "retrying overflows the stack",
                   node_, depth_);
  } else if (worker.value_or(WorkerId::kLoop) != WorkerId::kLoop) {
    events.Violate(kThreadingContract, "callback_thread",
                   "node {} runs a callback outside its loop", node_);
  } else if (answer.outcome == raft::Outcome::kRefused) {
    Refused(call, answer);
  } else if (answer.outcome == raft::Outcome::kUnknown) {
    events.Note("Node {} ends a call with an unknown outcome: {}.", node_,
                answer.detail);
  } else if (!process_.failures().empty() && !call.blocks) {
    events.Violate(kFailuresStopTheNode, "answers",
                   "node {} reports success after it has failed", node_);
  } else if (run_.member(node_).up() || !call.blocks) {
    if (call.blocks) events.Reach(invariants::Milestone::kBlockingCallApplied);
    results_.Succeeded(call, answer);
  }
  const bool has_entry =
      call.kind == Kind::kCommand || call.kind == Kind::kChange;
  if (has_entry && settings_.old_changes == 0)
    run_.call_entries.Answered(node_, answer.place, call.written_before);
}

// Only the number of open calls makes a running node refuse within the call.
// In the liveness phase, a leader may still have the lower limit on commands.
void Calls::CheckLimits(const Call& call, const raft::Answer& answer) {
  Events& events = run_.events;
  const bool is_refused = answer.outcome == raft::Outcome::kRefused;
  if (&call == invoking_ && answer.reason == raft::Reason::kBusy) {
    if (CountOpen() >= settings_.calls_max)
      return events.Reach(invariants::Milestone::kCallsAtLimit);
    return events.Violate(kRefusalsHaveACause, "call",
                          "node {} refuses a call as busy with {} open calls, "
                          "but calls_max is {}",
                          node_, CountOpen(), settings_.calls_max);
  }
  if (call.kind != Kind::kCommand && call.kind != Kind::kChange) return;
  const bool is_rejected = answer.reason == raft::Reason::kRejected;
  const size_t bytes = DataOf(call).size();
  if (bytes > settings_.command_bytes_max && !is_refused) {
    events.Violate(kResourcesAreBounded, "command_bytes",
                   "node {} accepts a request of {} bytes, but "
                   "command_bytes_max is {}",
                   node_, bytes, settings_.command_bytes_max);
  } else if (bytes > run_.settings.command_bytes_max) {
    if (is_rejected) events.Reach(invariants::Milestone::kCommandTooLong);
  } else if (is_rejected && call.kind == Kind::kCommand) {
    events.Violate(kRefusalsHaveACause, "command",
                   "node {} rejects a command of {} bytes, but "
                   "command_bytes_max is {}: {}",
                   node_, bytes, settings_.command_bytes_max, answer.detail);
  }
}

void Calls::CheckCause(const Call& call, const raft::Answer& answer) {
  if (answer.outcome == raft::Outcome::kApplied) return;
  facts_.Observe();
  const FailedCall failed = {.run = run_,
                             .node = node_,
                             .observer = facts_,
                             .call = call,
                             .answer = answer,
                             .entry_bytes = EntryBytesMax(call),
                             .may_have_stopped = may_have_stopped_()};
  if (IsUndisturbedTimeout(failed)) ++undisturbed_timeouts_;
  const causes::Cost cost = causes::CostOf(answer.reason);
  const bool is_unknown = answer.outcome == raft::Outcome::kUnknown;
  const bool must_know = is_unknown && !MayBeUnknown(cost, call.kind);
  if (!must_know && HasCause(cost, EvidenceOf(failed))) return;
  const causes::Rule rule = RuleOf(cost);
  run_.events.Violate(
      kRefusalsHaveACause, rule.key,
      "node {} ends {} with {}{} ({}), which is justified only if {}", node_,
      Describe(call), is_unknown ? "an unknown outcome and " : "", rule.key,
      answer.detail, must_know ? "its outcome is known" : rule.causes);
}

void Calls::Refused(const Call& call, const raft::Answer& answer) {
  run_.call_entries.Refused(DataOf(call));
  if (call.kind == Kind::kTransfer &&
      answer.reason == raft::Reason::kRejected && run_.member(node_).up() &&
      run_.member(node_).configuration().voters.Contains(call.to)) {
    run_.events.Reach(invariants::Milestone::kTransferRefused);
  }
  if (call.kind == Kind::kChange && answer.reason == raft::Reason::kRejected &&
      facts_.changes().HasWithheld(call.change)) {
    run_.events.Reach(invariants::Milestone::kUnsafeChangeRefused);
  }
  if (call.retries_left > 0 && answer.reason != raft::Reason::kDeadline) {
    Call retry = call;
    --retry.retries_left;
    Begin(std::move(retry));
    return;
  }
  run_.events.Note("Node {} refuses a call: {}.", node_, answer.detail);
  if (call.operation == nullptr || call.is_local()) return;
  --call.operation->unrefused_calls;
  run_.events.Report(run_.ledger.Refused(node_, call.id));
}

void Calls::LoopIsIdle(bool ticked) {
  std::erase_if(open_, [](const Call* call) { return call->ended; });
  if (open_.size() > settings_.calls_max) {
    run_.events.Violate(kResourcesAreBounded, "open_calls",
                        "node {} has {} open calls, but calls_max is {}", node_,
                        open_.size(), settings_.calls_max);
  }
  for (Call* const call : open_) {
    if (std::exchange(call->taken, true) && ticked) ++call->ticks_seen;
    if (call->ticks_seen < call->deadline_ticks) continue;
    Checking(*call, [&] {
      run_.events.Violate(kCallsEndOnce, "deadline",
                          "node {} has not ended a call at its deadline of {} "
                          "ticks",
                          node_, call->deadline_ticks);
    });
  }
}

void Calls::CheckIdle() {
  const raft::NodeId leader = probe_.driver().node().core().lead();
  const auto call = std::ranges::find_if(open_, [&](const Call* one) {
    const bool is_done = one->kind == Kind::kTransfer && one->to == leader;
    return (one->is_local() || is_done) && !one->ended;
  });
  if (call == open_.end()) return;
  Checking(**call, [&] {
    run_.events.Violate("progress", "node.idle_with_query",
                        "no thread of node {} has a task, but a call that "
                        "needs only its own state is open",
                        node_);
  });
}

void Calls::ExpectAllEnded() {
  const auto call = std::ranges::find(open_, false, &Call::ended);
  if (call == open_.end()) return;
  Checking(**call, [&] {
    run_.events.Violate(kCallsEndOnce, "stop",
                        "node {} has stopped without ending all calls", node_);
  });
}

}  // namespace harness::node_sim

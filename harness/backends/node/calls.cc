#include "harness/backends/node/calls.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "harness/action/action.h"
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

void Calls::Respond(const Call& call, const raft::Answer& answer,
                    uint64_t position) {
  run_.operations.Respond(*call.operation, answer.value);
  run_.events.Note("{}{}", TextPrefix(call.operation->command),
                   Excerpt(answer.value));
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

// The action decides on a burst, so that minimizing does not move the bursts.
void Calls::Send(const Action& action, const harness::Call& sent) {
  const uint64_t command = CommandNumber(action.client, sent.command.sequence);
  const bool bursts =
      action.verb == Verb::kPropose && action.key == 1 && action.option == 1;
  const uint64_t count = 1 + (bursts ? run_.settings.burst : 0);
  for (uint64_t i = 0; i < count; ++i) {
    Operation& operation = run_.operations.Begin(action, command, sent.is_read);
    const uint64_t id = ++run_.calls;
    run_.ledger.Called(id, run_.operations.all()[operation.sent_as].command,
                       sent.is_read);
    if (i == 0) NoteRequest(action, operation);
    Begin({.kind = operation.is_query ? Kind::kRead : Kind::kCommand,
           .id = id,
           .operation = &operation,
           .retries_left = i == 0 ? run_.settings.callback_retries : 0});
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

void Calls::Propose(const Call& call, uint64_t ticks, const raft::Done& done) {
  const Settings& settings = run_.settings;
  const std::string command = DataOf(call);
  const size_t tasks = process_.executor().queued(WorkerId::kLoop);
  goals_.Proposing(*call.operation);
  if (run_.workload.retries && settings.idempotent != 0) {
    process_.node().ProposeIdempotent(raft::Payload(command), ticks, done);
  } else {
    // The oracle and the ledger follow a command whose bytes are unique.
    run_.call_entries.Called(
        command, run_.workload.retries ? settings.older_leaders == 0 ||
                                             settings.delivers_at_most_once != 0
                                       : settings.SendsEqualBytes());
    process_.node().Propose(raft::Payload(command), ticks, done);
  }
  if (!call.ended && process_.executor().queued(WorkerId::kLoop) == tasks) {
    goals_.JoinedBatch(*call.operation);
  }
}

void Calls::Begin(Call call) {
  // In the liveness phase a call must outlast a round trip, and must not keep
  // its place among the open calls for long.
  const uint64_t ticks = run_.healed ? run_.settings.setup.election_tick
                                     : run_.settings.deadline_ticks;
  ++run_.begun;
  call.committed_before = run_.oracle.log().size();
  call.written_before = run_.call_entries.written();
  call.began_tick = watcher_.now();
  call.began_action = run_.world->record.actions;
  call.deadline_ticks = ticks;
  call.ticks_seen = 0;
  call.taken = false;
  call.ended = false;
  Call& open = calls_.emplace_back(std::move(call));
  open_.push_back(&open);
  const raft::Done done = [this, &open](raft::Answer&& answer) {
    if (!connected_) return;
    ++depth_;
    Checking(open, [&] { End(open, answer); });
    --depth_;
  };
  raft::Node& node = process_.node();
  switch (open.kind) {
    case Kind::kCommand:
      Propose(open, ticks, done);
      break;
    case Kind::kRead:
      node.Read(Operations::Wrap(*open.operation), ticks, done);
      break;
    case Kind::kChange:
      run_.call_entries.Called(DataOf(open), /*counts_entries=*/true);
      node.Change(open.change, ticks, done);
      break;
    case Kind::kSnapshot:
      node.TakeSnapshot(ticks, done);
      break;
    case Kind::kTransfer:
      node.Transfer(open.to, ticks, done);
      break;
  }
}

void Calls::End(Call& call, const raft::Answer& answer) {
  Events& events = run_.events;
  const auto worker = process_.executor().current();
  if (call.operation != nullptr) goals_.Ended(*call.operation, answer);
  if (std::exchange(call.ended, true)) {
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
  } else if (!process_.failures().empty()) {
    events.Violate(kFailuresStopTheNode, "answers",
                   "node {} reports success after it has failed", node_);
  } else if (call.kind == Kind::kCommand) {
    CommandApplied(call, answer);
  } else if (call.kind == Kind::kRead) {
    ReadAnswered(call, answer);
  } else if (call.kind == Kind::kChange) {
    ChangeApplied(call, answer);
  }
  if (call.kind != Kind::kRead && call.kind != Kind::kSnapshot &&
      run_.settings.older_leaders == 0) {
    run_.call_entries.Answered(node_, answer.place, call.written_before);
  }
}

void Calls::Refused(const Call& call, const raft::Answer& answer) {
  run_.call_entries.Refused(DataOf(call));
  if (call.kind == Kind::kTransfer &&
      answer.reason == raft::Reason::kRejected && run_.member(node_).up() &&
      run_.member(node_).configuration().voters.Contains(call.to)) {
    run_.events.Reach(invariants::Milestone::kTransferRefused);
  }
  if (call.retries_left > 0 && answer.reason != raft::Reason::kDeadline) {
    Call retry = call;
    --retry.retries_left;
    Begin(std::move(retry));
    return;
  }
  run_.events.Note("Node {} refuses a call: {}.", node_, answer.detail);
  if (call.operation == nullptr) return;
  --call.operation->unrefused_calls;
  run_.events.Report(run_.ledger.Refused(node_, call.id));
}

const Committed* Calls::EntryAt(const raft::EntryId& place) const {
  const size_t position = run_.oracle.PositionAt(place.index);
  if (position == 0) return nullptr;
  const Committed& committed = run_.oracle.log()[position - 1];
  const bool matches = committed.entry.index == place.index &&
                       committed.entry.term == place.term;
  return matches ? &committed : nullptr;
}

void Calls::CommandApplied(const Call& call, const raft::Answer& answer) {
  const Committed* const committed = EntryAt(answer.place);
  if (committed == nullptr ||
      committed->operation != &run_.operations.all()[call.operation->sent_as]) {
    run_.events.Violate("answers_are_true", "node.other_entry",
                        "node {} reports {} as applied at index {} in term {}, "
                        "but the committed log does not have it there",
                        node_, run_.operations.Describe(*call.operation),
                        answer.place.index, answer.place.term);
  } else if (answer.value != committed->result) {
    run_.events.Violate("answers_are_true", "node.other_result",
                        "node {} returns {} for entry {}, but the state "
                        "machine returned {}",
                        node_, Excerpt(answer.value), answer.place.index,
                        Excerpt(committed->result));
  } else {
    probe_.Acknowledged(
        {.client = call.operation->client(), .index = answer.place.index});
    Respond(call, answer, committed->commands);
  }
}

void Calls::ReadAnswered(const Call& call, const raft::Answer& answer) {
  const auto result = machine_.TakeResult(*call.operation);
  if (!result || result->value != answer.value ||
      result->position != run_.oracle.PositionAt(answer.place.index)) {
    run_.events.Violate("answers_are_true", "node.other_read",
                        "node {} answers a read with {} at index {}, which is "
                        "not what its state machine returned there",
                        node_, Excerpt(answer.value), answer.place.index);
    return;
  }
  const CommittedLog& log = run_.oracle.log();
  if (result->position < call.committed_before) {
    run_.events.Violate("reads_are_fresh", "node.stale",
                        "node {} answers a read at index {}, but entry {} was "
                        "applied before the read began",
                        node_, answer.place.index,
                        log[call.committed_before - 1].entry.index);
  }
  watcher_.CheckReadContact(call.began_tick);
  watcher_.CheckReadConfirmation(*call.operation);
  Respond(call, answer,
          result->position == 0 ? 0 : log[result->position - 1].commands);
}

void Calls::ChangeApplied(const Call& call, const raft::Answer& answer) {
  const Committed* const committed = EntryAt(answer.place);
  if (committed != nullptr && committed->change && committed->change->made &&
      committed->proposed == call.change) {
    return;
  }
  run_.events.Violate("answers_are_true", "node.change_not_made",
                      "node {} reports a membership change as made at index "
                      "{}, but it was not",
                      node_, answer.place.index);
}

void Calls::LoopIsIdle(bool ticked) {
  std::erase_if(open_, [](const Call* call) { return call->ended; });
  if (open_.size() > run_.settings.calls_max) {
    run_.events.Violate(kResourcesAreBounded, "open_calls",
                        "node {} has {} open calls, but calls_max is {}", node_,
                        open_.size(), run_.settings.calls_max);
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

void Calls::ExpectAllEnded() {
  const auto call = std::ranges::find(open_, false, &Call::ended);
  if (call == open_.end()) return;
  Checking(**call, [&] {
    run_.events.Violate(kCallsEndOnce, "stop",
                        "node {} has stopped without ending all calls", node_);
  });
}

}  // namespace harness::node_sim

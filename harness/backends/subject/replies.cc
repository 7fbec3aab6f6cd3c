// The part of SubjectDoer that sends requests and plays the replies' events.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/backends/subject/doer.h"
#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/protocol/validate.h"
#include "invariants/keys/message_key.h"

namespace harness::subject {
namespace {

// In one action with the I/O mode `atomic`.
constexpr uint64_t kFlushesMax = 10'000;

bool HasEvent(const Reply& reply, Event::Kind kind) {
  return std::ranges::find(reply.events, kind, &Event::kind) !=
         reply.events.end();
}

// True if the node fails in the reply, so that its status is not used.
bool EndsNode(const Reply& reply) {
  return HasEvent(reply, Event::Kind::kPanic) ||
         HasEvent(reply, Event::Kind::kAbort);
}

bool TakesDelay(Request::Kind kind) {
  using enum Request::Kind;
  return kind == kTick || kind == kDeliver || kind == kCall || kind == kRead;
}

HistoryEvent* OperationOf(World& world, uint64_t command) {
  constexpr uint64_t kBase = CommandNumber(0, 1);
  return world.record.Find(command % kBase, command / kBase);
}

}  // namespace

// Returns true, for an action that is no no-op.
bool SubjectDoer::Ask(World& world, Request request) {
  const raft::NodeId id = request.node;
  AskOnce(world, std::move(request));
  if (holds_events_) return true;
  for (uint64_t n = 0; !stopped() && GuestOf(world, id).disk().flushes() != 0;
       ++n) {
    if (n == kFlushesMax) {
      Report(world,
             invariants::Violation{
                 "no_hang",
                 fmt::format(
                     "node {} still flushes after {} flushes without input", id,
                     n),
                 "endless_flushes"});
      break;
    }
    world.TouchAs<Guest>(id).disk().EndFlush();
    AskOnce(world, {.kind = Request::Kind::kFlushed, .node = id});
  }
  return true;
}

void SubjectDoer::AskOnce(World& world, Request request) {
  const raft::NodeId id = request.node;
  const bool starts = request.kind == Request::Kind::kStart;
  // A node takes new input only after its sync has completed.
  Release(world, id, /*stop_at_sync=*/false);
  if (TakesDelay(request.kind)) {
    if (rules_->Can(Capability::kDelays)) request.delay = action_.delay;
    if (rules_->Can(Capability::kSlowApply)) request.hold = action_.hold;
  }
  goals_.Requested(world, request, action_);
  std::shared_ptr<const Reply> reply = Send(world, std::move(request));
  if (reply == nullptr) return;
  Guest& guest = world.TouchAs<Guest>(id);
  if (!guest.up() && !starts) {
    // Whatever a crashed node emits is lost, but not its panics.
    for (const Event& event : reply->events) {
      if (event.kind == Event::Kind::kPanic) Play(world, guest, event);
    }
    return;
  }
  const bool shuts_down = HasEvent(*reply, Event::Kind::kShutdown);
  const bool aborts = HasEvent(*reply, Event::Kind::kAbort);
  // A node ends at once, so that no crash can hide it and no request follows.
  const bool stop_at_sync =
      holds_events_ && !starts && !shuts_down && !EndsNode(*reply);
  if (rules_->checks_quorums() && reply->status && !EndsNode(*reply)) {
    holders_.Reported(id, *reply->status, world.ghost);
  }
  for (const auto& [call, index] : reply->accepted) {
    Report(world,
           indexes_.Accepted(call, ledger_.FindCall(call)->command, index));
  }
  guest.Receive(std::move(reply));
  Release(world, id, stop_at_sync);
  if (shuts_down) {
    ShutDown(world, id);
  } else if (aborts) {
    Abort(world, id);
  }
}

// Returns the valid reply, or null if the run stops.
std::shared_ptr<const Reply> SubjectDoer::Send(World& world, Request request) {
  if (stopped()) return nullptr;
  const raft::NodeId id = request.node;
  const bool starts = request.kind == Request::Kind::kStart;
  NodeState no_node = 0;
  std::shared_ptr<const Reply> reply = backend_->Send(
      cursor_, std::move(request),
      id == raft::kNone ? no_node : world.TouchAs<Guest>(id).memo_state());
  if (reply != nullptr && reply->gone) {
    const Event& event = reply->events.front();
    Report(world,
           invariants::Violation{event.invariant, event.text, event.key});
    return nullptr;
  }
  if (reply != nullptr && id != raft::kNone) {
    backend_->seen().Add(*reply);
    const Guest& guest = GuestOf(world, id);
    const std::string problem = Problem(
        *reply, {.rules = *rules_,
                 .guest = guest,
                 .ledger = ledger_,
                 .id_max = world.setup().total(),
                 .needs_status = (guest.up() || starts) && !EndsNode(*reply)});
    if (!problem.empty()) {
      const Request& sent = (*cursor_.history)[cursor_.length - 1].request;
      backend_->Fail(
          {raft::ErrorCode::kBadBytes,
           fmt::format("the subject broke the protocol: {}\n  > {}\n  < {}",
                       problem, Printable(backend_->Describe(sent)),
                       Printable(Encode(*reply), 600))});
    }
  }
  const std::optional<raft::Error>& error = backend_->error();
  if (!error) return reply;
  violation_ = {std::string(kBackendError), Printable(error->Text()), "error"};
  return nullptr;
}

// A copy of the cursor keeps this request out of the run.
std::vector<std::string> SubjectDoer::Pending(raft::NodeId id) const {
  if (!rules_->Can(Capability::kStacks)) return {};
  Cursor cursor = cursor_;
  NodeState unused = 0;
  const std::shared_ptr<const Reply> reply = backend_->Send(
      cursor, {.kind = Request::Kind::kStacks, .node = id}, unused);
  if (reply == nullptr) return {};
  std::vector<std::string> lines;
  for (const Event& event : reply->events) {
    if (!event.text.empty()) lines.push_back(event.text);
  }
  return lines;
}

// Plays the held events, up to a sync that has something to wait for if
// `stop_at_sync` is true.
void SubjectDoer::Release(World& world, raft::NodeId id, bool stop_at_sync) {
  const std::shared_ptr<const Reply> reply = GuestOf(world, id).held();
  if (reply == nullptr) return;
  Guest& guest = world.TouchAs<Guest>(id);
  labelled_.clear();
  while (const Event* event = guest.NextEvent()) {
    if (stop_at_sync && event->kind == Event::Kind::kSync &&
        guest.disk().unsynced() != 0) {
      break;
    }
    guest.PopEvent();
    goals_.Emitted(world, id, *event, ledger_);
    Play(world, guest, *event);
  }
  const bool finished = guest.NextEvent() == nullptr;
  if (finished) guest.Release();
  Observe(world, guest, finished && !EndsNode(*reply) ? reply.get() : nullptr);
  guest.FindWork();
}

void SubjectDoer::Play(World& world, Guest& guest, const Event& event) {
  const raft::NodeId id = guest.id();
  switch (event.kind) {
    case Event::Kind::kSend:
      return Sent(world, id, event);
    case Event::Kind::kApply:
      return Apply(world, guest, event);
    case Event::Kind::kRestore: {
      const size_t before = guest.list().size();
      guest.list().clear();
      indexes_.Restored(id, event.log_index);
      for (const uint64_t one : event.commands) Append(world, guest, one);
      return Report(world, invariants::ListsNeverShrink(id, before,
                                                        event.commands.size()));
    }
    case Event::Kind::kAnswer:
      return Answer(world, id, event);
    case Event::Kind::kRefuse:
      notes_.push_back(fmt::format("Node {} refuses command {}.", id,
                                   ledger_.FindCall(event.call)->command));
      indexes_.Refused(event.call, ledger_.FindCall(event.call)->command);
      return Report(world, ledger_.Refused(id, event.call));
    case Event::Kind::kPanic:
      return Report(world,
                    invariants::Violation{
                        "no_panic", fmt::format("node {}: {}", id, event.text),
                        "panic: " + invariants::WithoutNumbers(event.text)});
    case Event::Kind::kWrite:
      return guest.disk().Write(event.data);
    case Event::Kind::kSync:
      return guest.disk().Sync();
    case Event::Kind::kFlush:
      return guest.disk().BeginFlush();
    case Event::Kind::kStorageError:
      notes_.push_back(fmt::format("A storage call of node {} fails.", id));
      return storage_faults_.Failed(id);
    case Event::Kind::kNote:
      return notes_.push_back(event.text);
    case Event::Kind::kAbort:  // AskOnce stops the node after the reply.
    case Event::Kind::kShutdown:
    case Event::Kind::kViolation:  // Send has reported it.
      return;
  }
}

void SubjectDoer::Sent(World& world, raft::NodeId from, const Event& event) {
  ++sends_;
  resumed_term_.Sent(GuestOf(world, from), event.term);
  raft::Message message = {.type = event.type,
                           .reject = event.reject,
                           .to = event.to,
                           .from = from,
                           .term = event.term,
                           .index = event.index,
                           .reject_hint = event.last};
  if (message.term != 0) labelled_.push_back(message);
  message.context = event.data;
  const bool connected = Connected(from, event.to);
  const size_t lost_before = lost_.size();
  // A connection cannot lose one message and deliver the next.
  if (!Transmit(world, std::move(message), connected) && connected) {
    overflowed_[from] |= uint64_t{1} << event.to;
  }
  if (lost_.size() != lost_before) {
    lost_calls_.Lost(world, from, event.to, event.data);
  }
}

void SubjectDoer::Apply(World& world, Guest& guest, const Event& event) {
  Append(world, guest, event.command);
  guest.NoteApply();
  Report(world, indexes_.Applied(guest.id(), event.command, event.log_index,
                                 event.skipped));
}

void SubjectDoer::Append(World& world, Guest& guest, uint64_t command) {
  guest.list().push_back(command);
  const uint64_t position = guest.list().size();
  Report(world, ledger_.Applied(guest.id(), position, command));
  if (position < stores_.size()) return;
  if (rules_->checks_repeats()) {
    Report(world, ledger_.CheckAtMostOnce(guest.id()));
  }
  // The first node to reach a position determines the command's result.
  kv::Store store = stores_.back();
  kv::Outcome& outcome = outcomes_.emplace_back();
  if (HistoryEvent* operation = OperationOf(world, command)) {
    outcome = store.Apply(operation->command);
    if (operation->index == 0 && !outcome.stale) operation->index = position;
  }
  stores_.push_back(std::move(store));
}

void SubjectDoer::Answer(World& world, raft::NodeId id, const Event& event) {
  Report(world, ledger_.Answered(id, event.call, event.position));
  const invariants::CommandLedger::Call& call = *ledger_.FindCall(event.call);
  if (call.is_read) backend_->seen().AddAnsweredRead();
  HistoryEvent& operation = *OperationOf(world, call.command);
  const Call* open = world.clients.OpenCall(operation.client);
  if (open == nullptr || open->command.sequence != operation.sequence ||
      event.position >= stores_.size()) {
    return;
  }
  operation.answered_at = world.record.actions;
  operation.outcome = outcomes_[event.position];
  if (call.is_read) {
    const auto value = stores_[event.position].Get(operation.command.key);
    operation.outcome = {};
    operation.outcome.ok = true;
    operation.outcome.found = value.has_value();
    operation.outcome.value = value.value_or(raft::Payload());
    operation.index = event.position;
  }
  world.record.milestones.Add(operation.is_read
                                  ? invariants::Milestone::kReadAnswered
                                  : invariants::Milestone::kWriteAcknowledged);
  world.clients.Answer(operation.client, operation.outcome);
}

// Keeps the first violation that the user does not ignore.
void SubjectDoer::Report(World& world,
                         std::optional<invariants::Violation> violation) {
  if (!violation) return;
  if (violation->invariant == "no_panic" || violation->invariant == "no_hang") {
    if (panic_.empty()) panic_ = violation->evidence;
    abandoned_ = true;
  }
  if (!violation_) violation_ = world.filter.Pass(std::move(violation));
  abandoned_ |= world.filter.ended();
}

}  // namespace harness::subject

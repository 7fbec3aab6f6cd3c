#include "harness/action/core_backend.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "harness/action/change.h"
#include "harness/action/interpreter.h"
#include "harness/action/look_at.h"
#include "harness/action/work.h"
#include "harness/world/replica_bytes.h"
#include "invariants/all.h"
#include "invariants/ghost.h"
#include "invariants/keys/message_key.h"
#include "raft/base/check.h"
#include "raft/base/inlining.h"

namespace harness {
namespace {

// Nothing if the verb is not about time.
std::optional<uint64_t> TicksOf(Verb verb, const Replica& replica) {
  if (verb == Verb::kTick) return 1;
  if (verb == Verb::kTimeout) return replica.TicksToTimeout();
  if (verb == Verb::kBeat) return replica.TicksToBeat();
  return std::nullopt;
}

bool NamesPeer(Verb verb) {
  return verb == Verb::kTransfer || verb == Verb::kReport ||
         verb == Verb::kUnreachable;
}

}  // namespace

RAFT_INLINE std::optional<invariants::Violation> CoreBackend::Apply(
    World& world, const Action& action, bool audits) {
  try {
    return ApplyOne(world, action, audits);
  } catch (const std::exception& thrown) {
    const invariants::Violation violation = Caught(thrown.what());
    BreakWhatThrows(world);  // The world will be displayed.
    return world.filter.Pass(violation);
  }
}

invariants::Violation CoreBackend::Caught(std::string_view text) const {
  const std::string& panic = output_.panic;
  if (panic.empty()) return Thrown(step_.node, text, asks_);
  return {"no_panic", fmt::format("node {}: {}", step_.node, panic),
          invariants::KeyOfMessage(panic)};
}

RAFT_INLINE std::optional<invariants::Violation> CoreBackend::ApplyOne(
    World& world, const Action& action, bool audits) {
  ++world.record.actions;
  asks_ = "the action";
  // An action that touched no node has left nothing behind.
  if (step_.node != raft::kNone) Clear();
  if (!Interpret(world, action, *this)) {
    ++world.record.no_ops;
    return std::nullopt;
  }
  if (step_.node == raft::kNone) return std::nullopt;
  if (output_.halted) world.clients.Disconnect(step_.node);
  asks_ = "the inspection after the step";
  Observe(world);
  if (follows_reads_ && step_.after.up) {
    ObserveReads(world.replica(step_.node), output_.sent);
  }
  AnswerCalls(world);
  step_.began = began_;
  step_.answered = answered_;
  asks_ = "the coverage goals";
  invariants::Note(step_, world.ghost, world.record.milestones);
  asks_ = "the invariants";
  auto violation = Check(world, audits);
  if (violation) [[unlikely]] {
    violation = world.filter.PassStep(violation, step_, world.ghost);
    if (world.filter.ended()) return violation;
  }
  if (!violation) {
    world.Touch(step_.node).Remember(step_, world.ghost);
    RAFT_CHECK(
        !audits || world.replica(step_.node).IsShownTruly(),
        "the node has pending work or a membership that no step reported");
  }
  world.record.highest_commit =
      std::max(world.record.highest_commit, step_.after.commit);
  for (raft::Message& message : output_.sent) {
    const raft::NodeId to = message.to;
    if (world.network.Send(step_.node, std::move(message))) continue;
    ++world.record.lost;
    if (world.Knows(to) && !world.network.IsCut(step_.node, to)) {
      world.record.milestones.Add(invariants::Milestone::kLinkFull);
    }
  }
  return violation;
}

std::optional<invariants::Violation> CoreBackend::Judge(
    World& world, invariants::Settled& settled, bool audits) {
  Clear();
  step_.settled = &settled;
  // A cluster that lost disks owes nothing.
  if (world.setup().reuse_ids != 0) settled.missing.clear();
  auto violation = world.filter.Pass(Check(world, audits));
  invariants::Note(step_, world.ghost, world.record.milestones);
  Clear();  // The step points into `settled`.
  return violation;
}

std::optional<invariants::Violation> CoreBackend::Check(World& world,
                                                        bool audits) const {
  if (audits) {
    if (auto missed = invariants::Audit(step_, world.ghost)) return missed;
  }
  return invariants::CheckAll(step_, world.ghost);
}

bool CoreBackend::DoOnNode(World& world, const Action& action) {
  const Replica& now = world.replica(action.node);
  const bool needs_down =
      action.verb == Verb::kRestart || action.verb == Verb::kWipe;
  // The power may still go where a process was killed.
  const bool loses_more =
      action.verb == Verb::kCrash && !now.up() && now.disk().ends() > 1;
  if (now.up() == needs_down && !loses_more) return false;
  if (NamesPeer(action.verb) && !world.Knows(action.peer)) return false;
  if (const auto ticks = TicksOf(action.verb, now)) {
    return DoTicks(world, action.node, *ticks);
  }
  Begin(world, action.node);
  if (const Work* work = FindWork(action.verb)) {
    (world.Touch(action.node).*work->does)(output_);
    return output_.took_effect;
  }
  switch (action.verb) {
    case Verb::kCrash:
      world.clients.Disconnect(action.node);
      world.Touch(action.node).Crash(action.option, output_);
      step_.crashed = true;
      break;
    case Verb::kKill:
      if (!now.disk().on_files()) return false;
      world.clients.Disconnect(action.node);
      world.Touch(action.node).Kill(output_);
      step_.crashed = true;
      break;
    case Verb::kRestart:
      world.Touch(action.node).Restart(output_, action.option);
      if (output_.halted) break;  // It is as down as before.
      world.CatchUp(action.node);
      step_.restarted = true;
      break;
    case Verb::kChange:
    case Verb::kReconfigure:
    case Verb::kLeave: {
      auto change = ChangeOf(world, action);
      if (!change) return false;
      Register(world, *change);
      BeginChanges(world, action.node);
      world.Touch(action.node).Change(*change, output_);
      break;
    }
    case Verb::kBatch:
      return DoBatch(world, action);
    case Verb::kCompact:
      world.Touch(action.node).Compact(action.option, output_);
      break;
    case Verb::kTransfer:
      world.Touch(action.node).Transfer(action.peer, output_);
      break;
    case Verb::kForget:
      world.Touch(action.node).Forget(output_);
      break;
    case Verb::kCampaign:
      world.Touch(action.node).Campaign(output_);
      break;
    case Verb::kReport:
      if (action.option > static_cast<uint64_t>(Fared::kBadly)) return false;
      world.Touch(action.node)
          .Report(action.peer,
                  action.option == static_cast<uint64_t>(Fared::kWell),
                  output_);
      break;
    case Verb::kUnreachable:
      world.Touch(action.node).Unreachable(action.peer, output_);
      break;
    case Verb::kFail:
      world.Touch(action.node).Fail(action.option, output_);
      break;
    case Verb::kFill:
      world.Touch(action.node).Fill(action.option, output_);
      break;
    case Verb::kWipe:
      if (world.setup().reuse_ids == 0 || now.broken()) return false;
      world.Wipe(action.node);
      // Of a node that is new no invariant asks.
      RAFT_CHECK(!world.replica(action.node).broken(), "{}",
                 world.replica(action.node).why_broken());
      step_.wiped = true;
      return true;
    default:
      return false;
  }
  return output_.took_effect;
}

RAFT_INLINE bool CoreBackend::DoTicks(World& world, raft::NodeId node,
                                      uint64_t ticks) {
  if (ticks == 0 || !world.MayTick(node, ticks)) return false;
  Begin(world, node);
  step_.ticks = ticks;
  world.Ticked(node, ticks);
  world.Touch(node).Tick(ticks, output_);
  return true;
}

RAFT_INLINE void CoreBackend::Deliver(World& world, const Action& action,
                                      raft::Message&& message) {
  Begin(world, action.peer);
  BeginDelivery(world, message);
  world.Touch(action.peer).Deliver(std::move(message), output_);
}

bool CoreBackend::SendCall(World& world, const Action& action, Call& call) {
  const uint64_t client = action.client;
  const raft::NodeId node = action.node;
  if (action.verb != Verb::kRetry) {
    began_.push_back({client, call.command.sequence, call.is_read, 0});
  }
  call.contacted |= uint64_t{1} << (node - 1);
  Begin(world, node);
  if (call.is_read) {
    BeginRead({node, client, call.command.sequence});
    world.Touch(node).Read({client, call.command.sequence}, output_);
  } else {
    world.Touch(node).Propose(call.command, output_);
  }
  return true;
}

bool CoreBackend::DoBatch(World& world, const Action& action) {
  auto parts = PartsOf(world, action);
  if (!parts) return false;
  if (action.key != 0) BeginChanges(world, action.node);
  std::vector<Proposal> proposals;
  for (BatchPart& part : *parts) {
    if (part.client == 0) {
      Register(world, part.change);
      proposals.push_back(std::move(part.change));
      continue;
    }
    if (world.clients.OpenCall(part.client) == nullptr) {
      const uint64_t key = (part.client - 1) % world.setup().keys;
      const Call& put =
          world.clients.Write(part.client, kv::Command::Kind::kPut, key);
      RecordCall(world, part.client, put);
      began_.push_back({part.client, put.command.sequence, false, 0});
    }
    Call& call = *world.clients.OpenCall(part.client);
    call.contacted |= uint64_t{1} << (action.node - 1);
    proposals.push_back(call.command);
  }
  world.Touch(action.node).Propose(proposals, output_);
  return true;
}

void CoreBackend::AnswerCalls(World& world) {
  for (const Output::Applied& applied : output_.outcomes) {
    NoteIndex(world.record, applied);
    AnswerCall(world, applied.call, applied.index, &applied.outcome);
  }
  for (const CallId& read : output_.reads) {
    AnswerCall(world, read, step_.after.applied, nullptr);
  }
}

// The first node to apply an entry shows when its command took effect.
void CoreBackend::NoteIndex(Record& record, const Output::Applied& applied) {
  if (applied.index <= record.highest_indexed) return;
  record.highest_indexed = applied.index;
  if (applied.outcome.stale) return;
  HistoryEvent* event = record.Find(applied.call.client, applied.call.sequence);
  if (event != nullptr && event->index == 0) event->index = applied.index;
}

// Answers the call if its client still waits for it at this node. Without
// `outcome` it is a read.
void CoreBackend::AnswerCall(World& world, const CallId& id, raft::Index index,
                             const kv::Outcome* outcome) {
  const Call* call = world.clients.OpenCall(id.client);
  if (call == nullptr || call->command.sequence != id.sequence ||
      call->is_read != (outcome == nullptr) ||
      (call->contacted >> (step_.node - 1) & 1) == 0) {
    return;
  }
  kv::Outcome read;
  if (outcome == nullptr) {
    const auto value = world.replica(step_.node).store().Get(call->command.key);
    read.ok = true;
    read.found = value.has_value();
    if (value) read.value = *value;
    outcome = &read;
  }
  answered_.push_back({id.client, id.sequence, call->is_read, index});
  // A world that was put together of parts has no history.
  if (HistoryEvent* event = world.record.Find(id.client, id.sequence)) {
    event->answered_at = world.record.actions;
    event->outcome = *outcome;
    if (event->is_read) event->index = index;
  }
  world.clients.Answer(id.client, *outcome);
}

}  // namespace harness

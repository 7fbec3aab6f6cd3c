#include "harness/node_sim/backend/host.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <exception>
#include <string>
#include <string_view>
#include <utility>

#include "harness/action/node_fault.h"
#include "harness/node_sim/backend/settings.h"
#include "invariants/milestones.h"
#include "raft/base/payload.h"
#include "raft/tracker/tracker.h"

namespace harness::node_sim {
namespace {

using invariants::Milestone;
using raft::ConfChangeType;
using subject::Event;
using Kind = subject::Request::Kind;

ConfChangeType RoleIn(const raft::Configuration& members, raft::NodeId id) {
  if (raft::Contains(members.voters.incoming, id)) {
    return ConfChangeType::kAddNode;
  }
  const bool learns = raft::Contains(members.learners, id) ||
                      raft::Contains(members.learners_next, id);
  return learns ? ConfChangeType::kAddLearnerNode : ConfChangeType::kRemoveNode;
}

// The change of a kChange, kReconfigure or kLeave (action.h).
raft::ConfChangeV2 ChangeFor(const Action& action, uint64_t nodes,
                             const raft::Configuration& members) {
  raft::ConfChangeV2 change;
  if (action.verb == Verb::kChange) {
    constexpr std::array kTypes = {ConfChangeType::kAddNode,
                                   ConfChangeType::kRemoveNode,
                                   ConfChangeType::kAddLearnerNode};
    change.changes.push_back({kTypes.at(action.option), action.peer});
  }
  if (action.verb != Verb::kReconfigure) return change;
  change.transition = static_cast<raft::ConfChangeTransition>(action.nth);
  for (raft::NodeId id = 1; id <= nodes; ++id) {
    auto wanted = ConfChangeType::kRemoveNode;
    if ((action.key >> (id - 1) & 1U) != 0) {
      wanted = ConfChangeType::kAddLearnerNode;
    }
    if ((action.option >> (id - 1) & 1U) != 0) {
      wanted = ConfChangeType::kAddNode;
    }
    if (wanted != RoleIn(members, id)) change.changes.push_back({wanted, id});
  }
  return change;
}

Event SendEvent(const raft::Message& message, size_t packet) {
  Event event = {.kind = Event::Kind::kSend,
                 .to = message.to,
                 .type = message.type,
                 .term = message.term,
                 .index = message.index,
                 .reject = message.reject,
                 .data = raft::Payload(std::to_string(packet))};
  if (message.type == raft::MessageType::kApp) {
    event.last = message.index + message.entries.size();
  } else if (message.snapshot != nullptr) {
    event.last = message.snapshot->index;
  }
  return event;
}

}  // namespace

Host::Life::Life(Host& host, uint64_t seed)
    : process(std::make_unique<Process>(host.disk_, seed)),
      machine(host.run_, host.id_, process->executor(), host.machine_faults_),
      watcher(host.run_, host.id_, process->executor()),
      goals(host.run_, host.id_, watcher, host.chunks_),
      calls(host.run_, host.id_, *process, machine, watcher, goals.calls()),
      bounds(host.run_, host.id_, host.disk_, *process, machine) {}

Host::Life::~Life() {
  calls.Disconnect();
  process.reset();
}

subject::Reply Host::Handle(const subject::Request& request) {
  subject::Reply reply;
  try {
    reply.no_op = !Dispatch(request);
    if (!reply.no_op) Inspect();
    if (!reply.no_op && !run_.events.violated()) reply.status = Status();
  } catch (const std::exception& exception) {
    reply.no_op = false;
    run_.events.Panic(exception.what());
  }
  if (run_.events.violated()) life_.reset();
  CountCommitted(run_);
  reply.goals = run_.events.TakeGoals();
  reply.events = run_.events.Take();
  return reply;
}

bool Host::Dispatch(const subject::Request& request) {
  if (request.kind == Kind::kStart) {
    const bool restarts = request.action.verb == Verb::kRestart;
    Start(request.seed, restarts ? request.action.option : 0);
    return true;
  }
  if (request.kind == Kind::kHeal) {
    Heal();
    return true;
  }
  if (request.kind == Kind::kStop ||
      (request.kind == Kind::kAction && request.action.verb == Verb::kCrash)) {
    if (life_ == nullptr && !unsynced_) return false;
    Crash(request.action.option);
    return true;
  }
  if (life_ == nullptr) return false;
  switch (request.kind) {
    case Kind::kTick:
      Tick(request.ticks);
      return true;
    case Kind::kDeliver:
      Deliver(request);
      return true;
    case Kind::kCall:
    case Kind::kRead:
      life_->calls.Send(request);
      return true;
    case Kind::kChange:
      return Change(request.action);
    case Kind::kTransfer:
      life_->calls.Transfer(request.peer);
      return true;
    case Kind::kAction:
      return Act(request.action);
    default:
      return false;
  }
}

// Node has no call that compacts, campaigns or forgets the leader.
bool Host::Act(const Action& action) {
  switch (action.verb) {
    case Verb::kReady:
      return Run(WorkerId::kLoop);
    case Verb::kSync:
      return Run(WorkerId::kAppend);
    case Verb::kApply:
      return Run(WorkerId::kApply);
    case Verb::kHear:
      // Either order of the two workers occurs, and a trace repeats it.
      if (life_->watcher.now() % 2 == 0) {
        return Run(WorkerId::kSnapshot) || Run(WorkerId::kRead);
      }
      return Run(WorkerId::kRead) || Run(WorkerId::kSnapshot);
    case Verb::kFail:
      return Inject(action.option);
    case Verb::kFill:
      disk_.Fill(action.option);
      return true;
    case Verb::kKill:
      Crash(std::nullopt);
      killed_ = true;
      run_.events.Reach(Milestone::kCrashed);
      run_.events.Add({.kind = Event::Kind::kHalt});
      return true;
    case Verb::kReconfigure:
    case Verb::kLeave:
      return Change(action);
    case Verb::kUnreachable:
      if (action.peer == raft::kNone || action.peer > hosts_.size()) break;
      life_->process->receiver().Unreachable(action.peer);
      if (life_->status.soft_state.role == raft::Role::kLeader) {
        run_.events.Reach(Milestone::kPeerUnreachable);
      }
      return true;
    case Verb::kReport:
      return ReportShipments(action.peer);
    default:
      break;
  }
  return false;
}

bool Host::CanRun(WorkerId worker) const {
  return life_->process->executor().queued(worker) > 0 &&
         life_->stalls[static_cast<size_t>(worker)] == 0;
}

bool Host::Run(WorkerId worker) {
  if (!CanRun(worker)) return false;
  Life& life = *life_;
  SimExecutor& executor = life.process->executor();
  const uint64_t queries = life.machine.queries();
  executor.Run(worker, run_.healed ? SIZE_MAX : run_.settings.round_tasks);
  life.bounds.CheckQueries(life.machine.queries() - queries);
  if (worker == WorkerId::kAppend && executor.queued(worker) == 0) {
    life.goals.Synced();
  }
  if (worker != WorkerId::kLoop) return true;
  life.stepped = true;
  if (executor.queued(worker) == 0) {
    life.calls.LoopIsIdle(std::exchange(life.ticked, false));
  }
  return true;
}

// A loop that misses ticks counts them as one, so several ticks in one action
// need a round each.
void Host::Tick(uint64_t ticks) {
  Life& life = *life_;
  Process& process = *life.process;
  const bool ends_at_campaign =
      run_.settings.setup.max_skew == 0 &&
      life.status.soft_state.role != raft::Role::kLeader;
  for (uint64_t tick = 0; tick < ticks; ++tick) {
    process.executor().Advance(kTickLength);
    promises_.Tick();
    for (uint64_t& stall : life.stalls) stall -= std::min<uint64_t>(stall, 1);
    if (life.paused && life.stalls[static_cast<size_t>(WorkerId::kLoop)] == 0) {
      life.paused = false;
      run_.events.Note("Node {} resumes.", id_);
    }
    if (!life.paused) life.ticked |= process.executor().FireTimer();
    if (ticks == 1) return;
    while (Run(WorkerId::kLoop)) {
    }
    if (ends_at_campaign && !process.sent().empty()) return;
  }
}

void Host::Deliver(const subject::Request& request) {
  const std::string_view data = request.data.view();
  size_t number = 0;
  std::from_chars(data.data(), data.data() + data.size(), number);
  Packet& packet = run_.packets.at(number);
  const raft::Message& message = packet.message;
  // A second copy of a forwarded proposal is a retry that no client made.
  const bool must_be_single =
      run_.settings.delivers_at_most_once != 0 ||
      (message.type == raft::MessageType::kProp &&
       (!run_.workload.retries ||
        message.entries.front().type != raft::EntryType::kNormal));
  if (packet.arrived && must_be_single) {
    run_.events.Note("The transport drops it as a duplicate.");
    return;
  }
  // In the liveness phase the loop keeps up with its messages.
  if (run_.healed && life_->process->executor().queued(WorkerId::kLoop) >=
                         run_.settings.messages_max / 2) {
    Run(WorkerId::kLoop);
  }
  if (life_->process->Receive(packet)) {
    packet.arrived = true;
    chunks_.Received(message);
  } else {
    run_.events.Note("Node {} refuses the message.", id_);
  }
}

bool Host::Change(const Action& action) {
  raft::ConfChangeV2 change =
      ChangeFor(action, hosts_.size(), life_->status.configuration);
  if (action.verb == Verb::kReconfigure && change.changes.empty()) return false;
  life_->calls.Change(std::move(change));
  return true;
}

void Host::Flush() {
  for (Packet& packet : life_->process->sent()) {
    const raft::Message& message = packet.message;
    const size_t number = run_.packets.size();
    if (packet.after_failure) {
      run_.events.Violate(kFailuresStopTheNode, "sends",
                          "node {} sends a message after it has failed", id_);
    }
    promises_.Sent(message, run_.events);
    chunks_.Sent(message);
    run_.events.Add(SendEvent(message, number));
    if (message.type == raft::MessageType::kSnap) {
      life_->shipments.push_back({number, life_->watcher.now()});
    } else if (message.type == raft::MessageType::kHeartbeat) {
      hosts_.at(message.to - 1)->last_heartbeat_ = number;
    }
    run_.packets.push_back(std::move(packet));
  }
  life_->process->sent().clear();
}

// Reports each snapshot that has arrived, has timed out, or is for `lost_to`.
bool Host::ReportShipments(raft::NodeId lost_to) {
  Life& life = *life_;
  const auto report = [&](const Life::Shipment& shipment) {
    const Packet& packet = run_.packets[shipment.packet];
    const uint64_t timeout = run_.settings.setup.election_tick;
    if (!packet.arrived && packet.message.to != lost_to &&
        life.watcher.now() < shipment.sent_tick + timeout) {
      return false;
    }
    life.process->receiver().SnapshotEnded(packet.message.to, packet.arrived);
    if (!packet.arrived) run_.events.Reach(Milestone::kSnapshotFailed);
    return true;
  };
  return std::erase_if(life.shipments, report) > 0;
}

subject::Status Host::Status() {
  subject::Status status;
  subject::Choices& choices = status.choices;
  if (life_ == nullptr) {
    choices.unsure = unsynced_ ? 1 : 0;
    choices.crash_options = unsynced_ ? NodeDisk::kPowerCuts : 1;
    return status;
  }
  Life& life = *life_;
  const raft::Status& now = life.status;
  status.role = now.soft_state.role;
  status.leader = now.soft_state.lead;
  status.term = now.hard_state.term;
  status.vote = now.hard_state.vote;
  status.commit = now.hard_state.commit;
  life.watcher.Report(life.process->log(), status);
  const raft::Configuration& members = now.configuration;
  status.voters.assign(members.voters.incoming.begin(),
                       members.voters.incoming.end());
  status.voters_outgoing.assign(members.voters.outgoing.begin(),
                                members.voters.outgoing.end());
  status.learners.assign(members.learners.begin(), members.learners.end());
  for (const auto& [id, progress] : now.progress) {
    status.peers.push_back({id, progress.match, progress.next});
  }
  const Setup& setup = run_.settings.setup;
  const uint64_t timeout = 2 * setup.election_tick;
  choices = {.can_take = CanRun(WorkerId::kLoop),
             .can_sync = CanRun(WorkerId::kAppend),
             .can_hear = CanRun(WorkerId::kSnapshot) || CanRun(WorkerId::kRead),
             .can_apply = CanRun(WorkerId::kApply),
             .ticks_to_timeout = setup.max_skew == 0
                                     ? timeout
                                     : std::min(timeout, setup.max_skew),
             .ticks_to_beat = setup.heartbeat_tick,
             .crash_options = NodeDisk::kPowerCuts,
             .fail_options = kNodeFaults * kNodeFaultParameters};
  return status;
}

}  // namespace harness::node_sim

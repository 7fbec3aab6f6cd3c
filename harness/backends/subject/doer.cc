#include "harness/backends/subject/doer.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/action/change.h"
#include "harness/action/interpreter.h"
#include "harness/backends/subject/stall.h"

namespace harness::subject {
namespace {

namespace has = invariants::has;
using invariants::Mechanisms;
using invariants::Milestone;
using Kind = Request::Kind;

// The hello does not declare these, so they follow from the replies.
Mechanisms ShownMechanisms(const History& history) {
  Mechanisms shown = 0;
  for (const Exchange& exchange : history) {
    const auto& status = exchange.reply->status;
    if (status && !status->peers.empty()) shown |= has::kLearners;
    for (const Event& event : exchange.reply->events) {
      if (event.kind != Event::Kind::kSend || event.term == 0) continue;
      if (event.type != raft::MessageType::kProp) shown |= has::kLabels;
      if (event.type == raft::MessageType::kPreVote) shown |= has::kPreVote;
    }
  }
  return shown;
}

}  // namespace

SubjectDoer::SubjectDoer(std::shared_ptr<SubjectBackend> backend,
                         const Cluster& cluster)
    : backend_(std::move(backend)),
      rules_(std::make_shared<Rules>(backend_->hello(), cluster.settings)),
      holds_events_(cluster.setup.drive != 0 && rules_->Can(Capability::kDisk)),
      resumed_term_(cluster.setup.total(), rules_->Can(Capability::kLog)),
      holders_(cluster.setup.total()),
      connected_(cluster.setup.total() + 1),
      overflowed_(cluster.setup.total() + 1),
      lost_calls_(rules_->Can(Capability::kLostCalls)) {}

World SubjectDoer::Begin(std::shared_ptr<SubjectBackend> backend,
                         const std::shared_ptr<const Cluster>& cluster,
                         std::string& failure) {
  const Setup& setup = cluster->setup;
  const auto doer = std::make_shared<SubjectDoer>(std::move(backend), *cluster);
  const uint64_t fail_options =
      doer->rules_->Can(Capability::kStorageErrors) ? kStorageFaults : 1;
  std::vector<std::shared_ptr<Member>> guests;
  for (raft::NodeId id = 1; id <= setup.total(); ++id) {
    guests.push_back(std::make_shared<Guest>(setup, id, fail_options));
  }
  World world(setup, std::move(guests));
  world.host = doer;
  world.capabilities = doer->rules_->capabilities();
  world.filter =
      ViolationFilter(doer->rules_->unchecked(), doer->rules_->followed());
  doer->Send(world, {.kind = Kind::kBegin, .cluster = cluster});
  for (raft::NodeId id = 1; id <= setup.total(); ++id) doer->Start(world, id);
  failure = doer->panic_;
  doer->UpdateConnections(world);
  return world;
}

void SubjectDoer::Fit(const World& world, Action& action) const {
  if (action.verb == Verb::kDeliver && rules_->has_connections() &&
      world.Knows(action.node) && world.Knows(action.peer) &&
      !world.network.On(action.node, action.peer).empty()) {
    action = Action::About(Verb::kDeliver,
                           world.network.NameOn(action.node, action.peer, 0));
  }
}

bool SubjectDoer::Do(World& world, const Action& action) {
  action_ = action;
  if (abandoned_) return false;
  lost_calls_.Before(world, action);
  if (!Interpret(world, action, *this)) return false;
  if (action.verb == Verb::kDuplicate && rules_->checks_repeats()) {
    ledger_.Duplicated();
  }
  FinishAction(world);
  return true;
}

// A node may stop at any request, also at a `link`. Its connections must break
// before it starts again.
void SubjectDoer::FinishAction(World& world) {
  while (true) {
    node_stopped_ = false;
    UpdateConnections(world);
    if (node_stopped_) continue;
    if (to_restart_.empty()) return;
    for (const raft::NodeId id : std::exchange(to_restart_, {})) {
      notes_.push_back(fmt::format("Node {} restarts.", id));
      DoOnNode(world, {.verb = Verb::kRestart, .node = id});
    }
  }
}

bool SubjectDoer::HealOwnFaults(World& world, const Action& action) {
  if (action.option != kHealOwnFaults) return false;
  bool healed = false;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (auto request = storage_faults_.Heal(id)) {
      healed = Ask(world, *std::move(request));
    }
  }
  return healed;
}

bool SubjectDoer::ReportLosses(World& world, raft::NodeId id,
                               raft::NodeId peer) {
  std::vector<Request> requests = lost_calls_.Take(id, peer);
  for (Request& request : requests) {
    if (!world.member(id).up() || stopped()) break;
    std::string note =
        request.from == raft::kNone
            ? fmt::format("Node {} learns that node {} has stopped.", id,
                          request.peer)
            : fmt::format("Node {} learns of a lost message {} node {}.", id,
                          request.from == id ? "to" : "from", request.peer);
    if (std::ranges::count(notes_, note) == 0)
      notes_.push_back(std::move(note));
    Ask(world, std::move(request));
  }
  return !requests.empty();
}

std::unique_ptr<StallWatch> SubjectDoer::WatchStall(
    const Rounds& rounds) const {
  return std::make_unique<Stall>(rounds);
}

std::vector<std::string> SubjectDoer::unchecked() const {
  if (rules_->checks_repeats()) return {};
  return {std::string(kAppliedAtMostOnce)};
}

std::optional<MissingInputs> SubjectDoer::missing_inputs() const {
  return backend_->seen().Missing(*rules_);
}

std::string SubjectDoer::TextOf(const raft::Message& message) const {
  for (size_t i = cursor_.length; i-- > 0;) {
    const Exchange& exchange = (*cursor_.history)[i];
    if (exchange.request.node != message.from) continue;
    for (const Event& event : exchange.reply->events) {
      if (event.kind == Event::Kind::kSend && event.to == message.to &&
          event.data == message.context) {
        return event.text;
      }
    }
  }
  return {};
}

Mechanisms SubjectDoer::mechanisms(const World& world) const {
  Mechanisms own = has::kCauses | ShownMechanisms(*cursor_.history);
  if (!world.can(Capability::kLearners)) own &= ~has::kLearners;
  if (holds_events_) own |= has::kUnsyncedWrites;
  return own | CommonMechanisms(world.setup(), world.capabilities);
}

bool SubjectDoer::DoOnNode(World& world, const Action& action) {
  const raft::NodeId id = action.node;
  const bool up = world.member(id).up();
  if (action.verb == Verb::kCrash && !rules_->Can(Capability::kCrash)) {
    return false;
  }
  if (up == (action.verb == Verb::kRestart)) return false;
  switch (action.verb) {
    case Verb::kTick:
    case Verb::kTimeout:
    case Verb::kBeat:
      return DoTicks(world, action);
    case Verb::kSync:
      return DoSync(world, id);
    case Verb::kCrash:
      Crash(world, id, action.option);
      return true;
    case Verb::kFail:
      return rules_->Can(Capability::kStorageErrors) &&
             action.option < kStorageFaults &&
             Ask(world, storage_faults_.Inject(action));
    case Verb::kUnreachable:
      return world.Knows(action.peer) && ReportLosses(world, id, action.peer);
    case Verb::kRestart:
      if ((shut_down_ >> id & 1) != 0) return false;
      Start(world, id);
      world.record.milestones.Add(Milestone::kRestarted);
      if (world.member(id).up()) world.CatchUp(id);
      return true;
    case Verb::kChange:
      return DoChange(world, action);
    case Verb::kCompact:
      return rules_->Can(Capability::kCompact) && action.option <= kIndexMax &&
             Ask(world,
                 {.kind = Kind::kCompact, .node = id, .keep = action.option});
    case Verb::kTransfer:
      return rules_->Can(Capability::kTransfer) && world.Knows(action.peer) &&
             Ask(world,
                 {.kind = Kind::kTransfer, .node = id, .peer = action.peer});
    default:
      return false;
  }
}

bool SubjectDoer::MayTake(const World& world, const Action& action) const {
  Action oldest = action;
  Fit(world, oldest);
  return oldest.message() == action.message();
}

void SubjectDoer::Deliver(World& world, const Action& action,
                          raft::Message message) {
  Ask(world, {.kind = Kind::kDeliver,
              .node = action.peer,
              .peer = action.node,
              .data = std::move(message.context)});
}

void SubjectDoer::Dropped(World& world, const Action& action) {
  SetConnection(world, action.node, action.peer, false);
}

bool SubjectDoer::SendCall(World& world, const Action& action,
                           const Call& call) {
  const bool reads = call.is_read && rules_->Can(Capability::kRead);
  const uint64_t command = CommandNumber(action.client, call.command.sequence);
  // Calls are counted per node, so that a node's requests do not depend on the
  // calls to other nodes. That keeps the backend's cache useful.
  const uint64_t number =
      world.TouchAs<Guest>(action.node).CountCall() * 100 + action.node;
  ledger_.Called(number, command, reads);
  if (!reads) indexes_.Called(number, command);
  return Ask(world, {.kind = reads ? Kind::kRead : Kind::kCall,
                     .node = action.node,
                     .call = number,
                     .command = command});
}

// A tick with an option is that many ticks. The harness does not know a child
// process's timers, so it ticks until the node reacts.
bool SubjectDoer::DoTicks(World& world, const Action& action) {
  const raft::NodeId id = action.node;
  const Setup& setup = world.setup();
  const bool leads = world.member(id).leads();
  if (action.verb == Verb::kBeat && !leads) return false;
  const uint64_t longest = 2 * setup.election_tick + 2;
  uint64_t ticks = std::clamp<uint64_t>(action.option, 1, longest);
  if (!world.MayTick(id, 1)) return false;
  if (action.verb == Verb::kBeat) ticks = setup.heartbeat_tick + 1;
  if (action.verb == Verb::kTimeout) {
    ticks = leads ? setup.election_tick : longest;
  }
  // A leader's heartbeats do not end its election timeout.
  const bool until_send = action.verb == (leads ? Verb::kBeat : Verb::kTimeout);
  for (; ticks > 0 && world.MayTick(id, 1) && !stopped(); --ticks) {
    ReportLosses(world, id, raft::kNone);
    if (!world.member(id).up()) break;
    Release(world, id, /*stop_at_sync=*/false);
    const invariants::NodeView before = world.member(id).View();
    sends_ = 0;
    world.Ticked(id, 1);
    Ask(world, {.kind = Kind::kTick, .node = id});
    const Guest& guest = GuestOf(world, id);
    const bool reacted =
        guest.held() != nullptr || guest.View().role != before.role ||
        guest.View().term != before.term || (until_send && sends_ != 0);
    if (reacted && action.verb != Verb::kTick) break;
  }
  return true;
}

bool SubjectDoer::DoChange(World& world, const Action& action) {
  if (!rules_->Can(Capability::kChange) || !world.Knows(action.peer)) {
    return false;
  }
  std::optional<raft::ConfChangeV2> change = ChangeOf(world, action);
  const auto how = static_cast<Change>(action.option);
  if (!change || how == Change::kUpdate ||
      (how == Change::kAddLearner && !rules_->Can(Capability::kLearners))) {
    return false;
  }
  // No cluster survives the loss of its last voter, so no operator asks for it.
  const raft::IdList& voters = world.member(action.node).membership().voters;
  if (how != Change::kAddVoter && voters.size() == 1 &&
      voters[0] == action.peer) {
    return false;
  }
  Register(world, *change);
  holders_.ChangeRequested(action.peer);
  return Ask(world, {.kind = Kind::kChange,
                     .node = action.node,
                     .peer = action.peer,
                     .how = how});
}

bool SubjectDoer::DoSync(World& world, raft::NodeId id) {
  if (!world.member(id).CanSync()) return false;
  Guest& guest = world.TouchAs<Guest>(id);
  if (guest.held() != nullptr) {
    guest.disk().Sync();
    Release(world, id, /*stop_at_sync=*/true);
    return true;
  }
  guest.disk().EndFlush();
  return Ask(world, {.kind = Kind::kFlushed, .node = id});
}

void SubjectDoer::Start(World& world, raft::NodeId id) {
  Guest& guest = world.TouchAs<Guest>(id);
  const uint64_t seed = StartSeed(world.setup(), id, guest.CountStart());
  indexes_.Started(id);
  Ask(world, {.kind = Kind::kStart,
              .node = id,
              .seed = seed,
              .disk = guest.disk().records()});
}

void SubjectDoer::Crash(World& world, raft::NodeId id, uint64_t keep) {
  Guest& guest = world.TouchAs<Guest>(id);
  if (!rules_->Can(Capability::kDisk)) guest.disk().Sync();
  world.record.milestones.Add(Milestone::kCrashed);
  if (keep < guest.disk().unsynced()) {
    world.record.milestones.Add(Milestone::kUnsyncedLost);
  }
  Stop(world, id, keep);
}

void SubjectDoer::Stop(World& world, raft::NodeId id, uint64_t keep) {
  Guest& guest = world.TouchAs<Guest>(id);
  guest.disk().Crash(keep);
  guest.GoDown(rules_->Can(Capability::kLog));
  storage_faults_.Stopped(id);
  lost_calls_.Stopped(world, id);
  node_stopped_ = true;
  Ask(world, {.kind = Kind::kStop, .node = id});
}

void SubjectDoer::ShutDown(World& world, raft::NodeId id) {
  if (world.MayJoin(id) || !rules_->Can(Capability::kShutdown)) {
    return Report(
        world,
        invariants::Violation{
            "no_panic",
            fmt::format("node {} shut down, but {}", id,
                        world.MayJoin(id) ? "its removal was never requested"
                                          : "the capability shutdown is off"),
            "unexpected_shutdown"});
  }
  notes_.push_back(fmt::format("Node {} shuts down as a removed node.", id));
  shut_down_ |= uint64_t{1} << id;
  Stop(world, id, world.member(id).unsynced());
}

void SubjectDoer::Abort(World& world, raft::NodeId id) {
  if (!storage_faults_.HasFailed(id)) {
    return Report(
        world, invariants::Violation{
                   "no_panic",
                   fmt::format(
                       "node {} aborted without an injected storage error", id),
                   "unexpected_abort"});
  }
  notes_.push_back(fmt::format("Node {} aborts after a storage error.", id));
  // The liveness phase restarts nodes only at its beginning.
  if (storage_faults_.IsHealed(id)) to_restart_.push_back(id);
  Stop(world, id, world.member(id).unsynced());
}

bool SubjectDoer::Connected(raft::NodeId a, raft::NodeId b) const {
  return !rules_->has_connections() || a == b || (connected_[a] >> b & 1) != 0;
}

void SubjectDoer::SetConnection(World& world, raft::NodeId a, raft::NodeId b,
                                bool up) {
  if (!rules_->has_connections() || a == b || Connected(a, b) == up) return;
  const auto directions = {std::pair(a, b), std::pair(b, a)};
  // Messages that are still held were sent before the connection opened.
  for (const auto& [from, to] : directions) {
    if (up) Release(world, from, /*stop_at_sync=*/false);
  }
  for (const auto& [from, to] : directions) {
    connected_[from] ^= uint64_t{1} << to;
    overflowed_[from] &= ~(uint64_t{1} << to);
    while (!world.network.On(from, to).empty()) {
      world.network.Take(world.network.NameOn(from, to, 0));
    }
  }
  for (const auto& [from, to] : directions) {
    if (!world.member(from).up()) continue;
    Ask(world,
        {.kind = Request::Kind::kLink, .node = from, .peer = to, .up = up});
  }
}

// A connection is open whenever both nodes are up and neither link is cut.
void SubjectDoer::UpdateConnections(World& world) {
  if (!rules_->has_connections()) return;
  for (raft::NodeId a = 1; a <= world.setup().total(); ++a) {
    for (raft::NodeId b = a + 1; b <= world.setup().total(); ++b) {
      if (((overflowed_[a] >> b | overflowed_[b] >> a) & 1) != 0) {
        SetConnection(world, a, b, false);
      }
      SetConnection(world, a, b,
                    world.member(a).up() && world.member(b).up() &&
                        !world.network.IsCut(a, b) &&
                        !world.network.IsCut(b, a));
    }
  }
}

}  // namespace harness::subject

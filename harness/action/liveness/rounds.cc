#include "harness/action/liveness/rounds.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/action/host_parts.h"
#include "harness/action/work.h"

namespace harness {
namespace {

// etcd's new members reject a snapshot from before they were added.
constexpr uint64_t kCompactEveryRounds = 50;

// A host's actions are slow, so its bound is tighter. A follower may catch up
// one entry at a time, and every message in flight may start such an exchange.
uint64_t ActionsInRoundMax(const World& world) {
  if (world.can(Capability::kValues)) return kActionsInRound;
  uint64_t longest = HostOf(world).commands().size();
  ForEachUp(world, [&](raft::NodeId id) {
    const invariants::NodeView view = world.member(id).View();
    longest = std::max(longest, view.last_index + 1 - view.first_index);
  });
  const uint64_t steps =
      (world.setup().total() * longest) + world.network.in_flight();
  return std::min(3000 + (40 * steps), kActionsInRound);
}

}  // namespace

Rounds::Rounds(World& world, const Outside& outside, Doer& doer,
               const SettleWatch& watch)
    : world_(world),
      outside_(outside),
      doer_(doer),
      watch_(watch),
      actions_max_(ActionsInRoundMax(world)),
      transfers_(world) {}

void Rounds::Do(const Action& action) {
  if (over()) return;
  ++actions_;
  if (stall_ != nullptr) stall_->Observe(action);
  violation_ = doer_.Apply(world_, action);
  if (watch_.each) watch_.each(world_, action);
}

bool Rounds::interrupted() const {
  return watch_.interrupted != nullptr &&
         watch_.interrupted->load(std::memory_order_relaxed);
}

bool Rounds::over() const {
  return violation_.has_value() || storm_ || interrupted() || IsOver(world_);
}

std::string Rounds::Storm() const {
  if (!storm_) return {};
  const std::string storm =
      fmt::format("the nodes were still busy in round {} after {} actions",
                  passed_, actions_max_ + transfers_.Actions());
  const raft::NodeId leader = Leader();
  if (leader == raft::kNone || !world_.can(Capability::kCompact)) return storm;
  return fmt::format("{}, and a new snapshot on leader {} would {}end that",
                     storm, leader, CompactionEndsStorm(leader) ? "" : "not ");
}

bool Rounds::CompactionEndsStorm(raft::NodeId leader) const {
  World copy = world_;
  const SettleWatch unwatched = {.each = {}, .interrupted = watch_.interrupted};
  Rounds trial(copy, outside_, doer_, unwatched);
  trial.Do({.verb = Verb::kCompact, .node = leader});
  trial.Drain();
  return !trial.over();
}

bool Rounds::TickAll(const std::function<bool()>& after_tick) {
  ++passed_;
  actions_ = 0;
  actions_max_ = ActionsInRoundMax(world_);
  transfers_ = TransferWatch(world_);
  for (raft::NodeId id = 1; id <= world_.setup().total(); ++id) {
    if (!world_.member(id).up()) continue;
    if (world_.MayTick(id, 1)) Do({.verb = Verb::kTick, .node = id});
    Drain();
    if (over() || (after_tick && after_tick())) return false;
  }
  return true;
}

void Rounds::Pass(const std::function<bool()>& after_tick) {
  if (!TickAll(after_tick)) return;
  const raft::NodeId leader = Leader();
  if (leader == raft::kNone) return;
  StopIfRemoved(leader);
  if (!world_.member(leader).up()) return;
  ReportLostSnapshots(leader);
  // Clients are patient: what they ask for twice is carried twice.
  if (retry_at_ != raft::kNone) {
    Drain();
    Ask(retry_at_);
  } else if (!quiet_ && passed_ % world_.setup().election_tick == 1) {
    Ask(leader);
  }
  Drain();
}

void Rounds::Drain() {
  bool busy = true;
  while (busy && !over()) {
    if (actions_ >= actions_max_ &&
        actions_ >= actions_max_ + transfers_.Actions()) {
      storm_ = true;
      return;
    }
    busy = false;
    ForEachUp(world_, [&](raft::NodeId id) {
      if (!world_.member(id).HasWork() || Rests(id)) return;
      const Fault fault = outside_.faults[id - 1];
      const bool stalled = fault == Fault::kStalled || fault == Fault::kHungDisk;
      for (const Work& work : kWork) {
        if (stalled && work.verb == Verb::kSync) continue;
        if (!(world_.member(id).*work.can)()) continue;
        Do({.verb = work.verb, .node = id});
        busy = true;
      }
    });
    for (size_t left = world_.network.in_flight(); left > 0; --left) {
      const std::optional<MessageName> message = NextMessage();
      if (!message) break;
      Do(Action::About(Verb::kDeliver, *message));
      busy = true;
    }
  }
}

bool Rounds::Rests(raft::NodeId id) const {
  return outside_.faults[id - 1] == Fault::kSlow &&
         passed_ % kRoundsOfASlowNode != 0;
}

std::optional<MessageName> Rounds::NextMessage() const {
  for (size_t i = 0; i < world_.network.in_flight(); ++i) {
    const MessageName name = world_.network.NameOf(i);
    if (!Rests(name.to)) return name;
  }
  return std::nullopt;
}

// As applications do with a node that was removed, once the others had time to
// hear of it: even one that has to campaign for that. A threaded node must run
// until a quorum of the new voters has applied the change, however long their
// timeouts are.
void Rounds::StopIfRemoved(raft::NodeId leader) {
  if (world_.member(leader).configuration().voters.Contains(leader)) return;
  if (++removed_rounds_ <= 4 * world_.setup().election_tick) return;
  const raft::ConfState& members = world_.member(leader).membership();
  const auto applied = std::ranges::count_if(members.voters, [&](auto id) {
    return world_.member(id).membership() == members;
  });
  if (WorkloadOf(world_) != nullptr && applied <= std::ssize(members.voters) / 2)
    return;
  Do({.verb = Verb::kCrash, .node = leader, .option = kKeepAll});
}

// As a transport does, for snapshots of which nothing was heard. A newer one
// is made before: nobody takes one of a time before it was a member.
void Rounds::ReportLostSnapshots(raft::NodeId leader) {
  const bool compacts = world_.can(Capability::kCompact) && !quiet_;
  if (compacts && !world_.can(Capability::kSnapshotStatus) &&
      passed_ % kCompactEveryRounds == 0) {
    Do({.verb = Verb::kCompact, .node = leader});
  }
  if (!world_.can(Capability::kSnapshotStatus)) return;
  for (raft::NodeId peer = 1; peer <= world_.setup().total(); ++peer) {
    if (!outside_.IsCore(peer)) continue;
    if (!world_.member(leader).AwaitsSnapshot(peer)) continue;
    if (compacts) Do({.verb = Verb::kCompact, .node = leader});
    Do({.verb = Verb::kReport,
        .node = leader,
        .peer = peer,
        .option = static_cast<uint64_t>(Fared::kBadly)});
  }
}

void Rounds::Ask(raft::NodeId leader) {
  bool open = false;
  for (uint64_t client = 1; client <= world_.clients.count(); ++client) {
    if (world_.clients.OpenCall(client) == nullptr) continue;
    open = true;
    Do({.verb = Verb::kRetry, .node = leader, .client = client});
  }
  // Raft needs no entry at the start of a term, but a leader without one can
  // commit the earlier entries only together with a new write.
  const Member& member = world_.member(leader);
  const raft::Term term = member.View().term;
  const bool lacks_entry = world_.can(Capability::kChildProcess) &&
                           term != wrote_in_ && member.LastEntry().term != term;
  if (open || (wrote_ && !lacks_entry)) return;
  wrote_ = true;
  wrote_in_ = term;
  Do({.verb = Verb::kPropose, .node = leader, .client = 1});
}

raft::NodeId Rounds::Leader() const {
  raft::NodeId leader = raft::kNone;
  raft::Term term = 0;
  ForEachUp(world_, [&](raft::NodeId id) {
    // Clients reach a sick leader, which notices its disk only on a write.
    if (!outside_.IsCore(id) && !IsSick(outside_.faults[id - 1])) return;
    const invariants::NodeView view = world_.member(id).View();
    if (view.role != raft::Role::kLeader || view.term < term) return;
    leader = id;
    term = view.term;
  });
  return leader;
}

}  // namespace harness

#include "harness/strategy/revived.h"

#include <algorithm>
#include <utility>

#include "harness/action/host.h"
#include "harness/strategy/first_from.h"
#include "harness/strategy/flow.h"
#include "harness/strategy/node_masks.h"

namespace harness {
namespace {

// In actions of the core.
constexpr uint64_t kPatienceMin = 32;
constexpr uint64_t kCalmMax = 150;

// Grows with each commit. A subject may show only its applied commands, and the
// initial members count as committed from the start.
uint64_t CountCommits(const World& world) {
  const uint64_t initial =
      world.can(Capability::kInputQueue) ? world.setup().members() : 1;
  return std::max(world.record.highest_commit, initial) +
         HostOf(world).commands().size();
}

// If the bound on clock skew forbids the action, a slower clock ticks instead.
Action PassTime(const World& world, Verb verb, raft::NodeId id) {
  const Member& member = world.member(id);
  const uint64_t ticks =
      verb == Verb::kBeat ? member.TicksToBeat() : member.TicksToTimeout();
  if (world.MayTick(id, ticks)) return {.verb = verb, .node = id};
  const auto may_tick = [&](const Member& other) {
    return other.up() && world.MayTick(other.id(), 1);
  };
  return {.verb = Verb::kTick,
          .node = FirstFrom(id, world, may_tick).value_or(id)};
}

}  // namespace

Revived::Revived(std::unique_ptr<Strategy> strategy, Random random)
    : strategy_(std::move(strategy)),
      random_(random),
      patience_(kPatienceMin << random_.Below(4)),
      begins_calm_(random_.Below(4) != 0) {}

Action Revived::Next(const World& world) {
  const uint64_t commits = CountCommits(world);
  if (std::exchange(commits_, commits) != commits) stuck_for_ = calm_left_ = 0;
  const uint64_t pace = ActionsPerStep(world);
  if (calm_left_ == 0 &&
      (std::exchange(begins_calm_, false) || ++stuck_for_ > patience_ * pace)) {
    stuck_for_ = 0;
    calm_left_ = kCalmMax * pace;
    straggler_ = random_.Below(4) == 0 ? raft::kNone : DrawNode(world);
  }
  if (calm_left_ == 0) return strategy_->Next(world);
  if (--calm_left_ < kCalmMax * pace / 2) straggler_ = raft::kNone;
  return Calm(world);
}

void Revived::Reseed(Random random) {
  strategy_->Reseed(Random(random.Next()));
  random_ = random;
}

raft::NodeId Revived::DrawNode(const World& world) {
  return 1 + random_.Below(world.setup().total());
}

Action Revived::Calm(const World& world) {
  if (world.network.AnyCut()) return {.verb = Verb::kMend};
  const auto is_down = [&](const Member& member) {
    return !member.up() && !member.broken() && member.id() != straggler_;
  };
  if (const auto down = FirstFrom(DrawNode(world), world, is_down)) {
    return {.verb = Verb::kRestart, .node = *down};
  }
  const HeldFlow held = {.syncs_of = straggler_, .messages_to = straggler_};
  if (const auto flow = DrawFlow(world, random_, held)) return *flow;
  return Wake(world);
}

// Makes an idle cluster send something. A leader may have lost its quorum, so
// elections also begin beside one.
Action Revived::Wake(const World& world) {
  const raft::NodeId leader = NewestLeader(world);
  if (leader == raft::kNone || random_.Below(8) == 0) {
    const auto votes = [&](const Member& member) {
      return (VoterMask(world, member.id()) & NodeMask(member.id())) != 0;
    };
    const raft::NodeId first = DrawNode(world);
    const auto voter = FirstFrom(first, world, votes);
    if (voter) return PassTime(world, Verb::kTimeout, *voter);
    return {.verb = world.member(first).up() ? Verb::kTick : Verb::kRestart,
            .node = first};
  }
  if (random_.Below(2) == 0) return PassTime(world, Verb::kBeat, leader);
  const uint64_t client = 1 + random_.Below(world.clients.count());
  const Call* const open = world.clients.OpenCall(client);
  if (open != nullptr && (open->is_read || random_.Below(4) == 0)) {
    return {.verb = Verb::kAbandon, .client = client};
  }
  if (open != nullptr) {
    return {.verb = Verb::kRetry, .node = leader, .client = client};
  }
  return {.verb = Verb::kPropose,
          .node = leader,
          .client = client,
          .key = random_.Below(world.setup().keys)};
}

}  // namespace harness

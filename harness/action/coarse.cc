#include "harness/action/coarse.h"

#include <vector>

#include "harness/action/host.h"
#include "harness/action/transfer_watch.h"
#include "harness/action/work.h"

namespace harness {

std::optional<Action> FairOrder::Next() const {
  for (raft::NodeId id = 1; world_.Knows(id); ++id) {
    for (const Work& work : kWork) {
      const Action action = {.verb = work.verb, .node = id};
      if ((world_.member(id).*work.can)() && allows_(action)) return action;
    }
  }
  for (size_t i = 0; i < world_.network.in_flight(); ++i) {
    Action action = Action::About(Verb::kDeliver, world_.network.NameOf(i));
    HostOf(world_).Fit(world_, action);
    if (allows_(action)) return action;
  }
  return std::nullopt;
}

bool FairOrder::RunUntilIdle() const {
  constexpr uint64_t kActionsMax = 20'000;
  const TransferWatch transfers(world_);
  for (uint64_t done = 0;
       done < kActionsMax || done < kActionsMax + transfers.Actions(); ++done) {
    const std::optional<Action> next = Next();
    if (!next) return true;
    if (!apply_(*next)) return false;
  }
  return false;
}

bool FairOrder::Tick(raft::NodeId id) const {
  if (!world_.member(id).up()) return true;
  const std::vector<uint64_t>& clocks = world_.counts().ticks;
  const uint64_t skew = world_.setup().max_skew;
  for (raft::NodeId other = 1; skew != 0 && world_.Knows(other); ++other) {
    const bool lags = clocks[other - 1] + skew <= clocks[id - 1];
    if (lags && world_.member(other).up() &&
        !apply_({.verb = Verb::kTick, .node = other})) {
      return false;
    }
  }
  return !world_.MayTick(id, 1) || apply_({.verb = Verb::kTick, .node = id});
}

void ForEachPart(const World& world, const Action& action,
                 const FairOrder::Callback& apply) {
  constexpr uint64_t kTicksMax = 10'000;
  const bool is_run = action.verb == Verb::kRun;
  const uint64_t nodes =
      is_run ? action.option : MaskOfNode(ReceiverOf(action));
  const auto has = [nodes](raft::NodeId id) {
    return (nodes & MaskOfNode(id)) != 0;
  };
  const FairOrder order(world, apply, [&](const Action& part) {
    return has(part.node) && has(ReceiverOf(part));
  });
  Action input = action;
  input.until_idle = false;
  if (is_run ? action.key > kTicksMax : !apply(input)) return;
  if (!order.RunUntilIdle() || !is_run) return;
  for (uint64_t tick = 0; tick < action.key; ++tick) {
    for (raft::NodeId id = 1; world.Knows(id); ++id) {
      if (has(id) && (!order.Tick(id) || !order.RunUntilIdle())) return;
    }
  }
}

}  // namespace harness

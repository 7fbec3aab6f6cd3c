#include "harness/strategy/flow.h"

#include <bit>
#include <utility>

#include "harness/action/work.h"

namespace harness {

std::optional<Action> DrawFlow(const World& world, Random& random,
                               HeldFlow held) {
  std::optional<Action> drawn;
  uint64_t candidates = 0;
  const auto offer = [&](const Action& action) {
    if (random.Below(++candidates) == 0) drawn = action;
  };
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Member& member = world.member(id);
    if (!member.up()) continue;
    for (const Work& work : kWork) {
      if (work.verb == Verb::kSync && id == held.syncs_of) continue;
      if ((member.*work.can)()) offer({.verb = work.verb, .node = id});
    }
    uint64_t senders = id == held.messages_to ? 0 : world.network.SendersTo(id);
    for (; senders != 0; senders &= senders - 1) {
      const auto from =
          static_cast<raft::NodeId>(std::countr_zero(senders)) + 1;
      offer({.verb = Verb::kDeliver, .node = from, .peer = id});
    }
  }
  if (!drawn || drawn->verb != Verb::kDeliver) return drawn;
  return Action::About(Verb::kDeliver,
                       world.network.NameOn(drawn->node, drawn->peer, 0));
}

WithFlow::WithFlow(std::unique_ptr<Strategy> strategy, Random random)
    : strategy_(std::move(strategy)),
      random_(random),
      own_one_in_(uint64_t{2} << random_.Below(4)) {}

Action WithFlow::Next(const World& world) {
  const uint64_t now = world.record.actions;
  if (std::exchange(asked_at_, now) != now && random_.Below(own_one_in_) != 0) {
    if (const auto flow = DrawFlow(world, random_)) return *flow;
  }
  return strategy_->Next(world);
}

void WithFlow::Reseed(Random random) {
  strategy_->Reseed(Random(random.Next()));
  random_ = random;
}

}  // namespace harness

#include "harness/strategy/opening.h"

#include "harness/strategy/first_from.h"
#include "harness/strategy/node_masks.h"

namespace harness {

Action Opening::Next(const World& world) {
  if (!std::exchange(has_begun_, true) &&
      (world.record.actions != 0 || !world.can(Capability::kLibrary))) {
    left_ = 0;
  }
  if (left_ > 0) {
    --left_;
    if (const auto action = NextOwn(world)) return *action;
    left_ = 0;
  }
  return strategy_->Next(world);
}

void Opening::Reseed(Random random) {
  strategy_->Reseed(random);
  random_ = Random(random.Next());
}

std::optional<Action> Opening::NextOwn(const World& world) {
  if (const auto flow = DrawFlow(world, random_, held_)) return flow;
  if (steps_.empty() && !has_elected_) Plan(world);
  if (steps_.empty()) return std::nullopt;
  const Step step = steps_.front();
  steps_.pop_front();
  held_ = step.held;
  return step.action;
}

void Opening::Plan(const World& world) {
  const Setup& setup = world.setup();
  const auto leads = [](const Member& member) { return member.leads(); };
  if (const auto leader = FirstFrom(1, world, leads)) {
    has_elected_ = true;
    if (kind_ == Kind::kRepeatedCampaign) PlanRepeatedCampaign(setup, *leader);
  } else if (setup.max_skew == 0) {
    steps_.push_back(
        {{.verb = Verb::kTimeout, .node = 1 + random_.Below(setup.nodes)}});
  } else {
    for (raft::NodeId id = 1; id <= setup.total(); ++id) {
      steps_.push_back({{.verb = Verb::kTick, .node = id}});
    }
  }
}

void Opening::PlanRepeatedCampaign(const Setup& setup, raft::NodeId leader) {
  // A second pre-vote would teach the node the term that it has lost.
  const uint64_t candidates =
      ((uint64_t{1} << setup.nodes) - 1) & ~setup.pre_vote & ~NodeMask(leader);
  if (candidates == 0 || setup.max_skew != 0) return;
  const raft::NodeId node = DrawFromMask(candidates, random_);
  const HeldFlow unsynced = {.syncs_of = node};
  const HeldFlow deaf = {.messages_to = node};
  steps_ = {{{.verb = Verb::kPropose, .node = leader, .client = 1}, unsynced},
            {{.verb = Verb::kTimeout, .node = node}, {node, node}},
            {{.verb = Verb::kCrash, .node = node}, deaf},
            {{.verb = Verb::kRestart, .node = node}, deaf},
            {{.verb = Verb::kTimeout, .node = node}, deaf}};
}

}  // namespace harness

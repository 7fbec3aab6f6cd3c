#include "harness/trace/minimize/trial.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/action/apply.h"
#include "harness/action/host.h"
#include "harness/action/look_at.h"
#include "harness/trace/end_of_run.h"

namespace harness::minimize {
namespace {

class Trial {
 public:
  explicit Trial(World world) : world_(std::move(world)) {}

  TrialResult Run(const std::vector<Step>& steps, const TrialOptions& options) {
    const Renaming renaming = options.renaming;
    for (const Step& step : steps) {
      Action action = step.action;
      if (IsAboutAMessage(action)) {
        result_.choice =
            std::max(result_.choice, Rename(world_, renaming, action));
        if (renaming != Renaming::kNone && world_.can(Capability::kConnections))
          DeliverEarlier(action);
      }
      if (result_.violation) break;
      if (options.unroll && action.verb == Verb::kSettle) {
        Unroll(action);
      } else {
        Apply(action);
      }
    }
    if (!result_.violation && (options.checks_end || CheckLeaders(world_))) {
      result_.violation = CheckEndOfRun(world_);
      result_.at_end = result_.violation.has_value();
    }
    result_.actions = world_.record.actions;
    if (options.wants_calls && result_.violation) {
      if (const WorkloadHost* host = WorkloadOf(world_))
        result_.calls = host->AsCalls();
    }
    return std::move(result_);
  }

 private:
  auto Observable(raft::NodeId node) const {
    const bool known = world_.Knows(node);
    return std::tuple(
        known ? world_.member(node).View() : invariants::NodeView(),
        known ? world_.member(node).unsynced() : 0, world_.network.in_flight(),
        world_.record.lost);
  }

  uint64_t ClockOf(raft::NodeId node) const {
    return world_.Knows(node) ? world_.counts().ticks[node - 1] : 0;
  }

  void Apply(const Action& action) {
    const raft::NodeId node = ReceiverOf(action);
    // Only ticks are told apart by their effect.
    const bool ticks = action.verb == Verb::kTick;
    const auto before = Observable(ticks ? node : raft::kNone);
    const uint64_t no_ops = world_.record.no_ops;
    const uint64_t clock = ClockOf(node);
    result_.violation = applier_.Apply(world_, action);

    if (world_.record.no_ops != no_ops) return;
    result_.steps.push_back(
        {.action = action,
         .silent = ticks && !result_.violation && before == Observable(node),
         .on_leader = std::get<0>(before).role == raft::Role::kLeader,
         .ticks =
             action.verb == Verb::kRun ? action.key : ClockOf(node) - clock});
  }

  // A connection delivers in order, so the messages in front of the wanted one
  // must go first.
  void DeliverEarlier(Action& wanted) {
    while (!result_.violation) {
      Action oldest = wanted;
      HostOf(world_).Fit(world_, oldest);
      Action existing = wanted;
      if (oldest == wanted || Rename(world_, Renaming::kNone, existing) != 0 ||
          std::ranges::none_of(world_.network.On(wanted.node, wanted.peer),
                               [&](const raft::Message& message) {
                                 return message.type == wanted.type;
                               })) {
        return;
      }
      Action same_name = oldest;
      same_name.nth = wanted.nth;
      if (same_name == wanted) --wanted.nth;
      Apply(oldest);
    }
  }

  void Unroll(const Action& settle) {
    std::vector<Step> parts;
    applier_.watch_settle = [&](const World&, const Action& part) {
      parts.push_back({.action = part});
    };
    Apply(settle);
    applier_.watch_settle = nullptr;
    if (!result_.violation || result_.violation->invariant == "progress")
      return;
    result_.steps.pop_back();
    result_.steps.insert(result_.steps.end(), parts.begin(), parts.end());
  }

  World world_;
  Applier applier_;
  TrialResult result_;
};

}  // namespace

TrialResult RunTrial(World world, const std::vector<Step>& steps,
                     const TrialOptions& options) {
  return Trial(std::move(world)).Run(steps, options);
}

}  // namespace harness::minimize

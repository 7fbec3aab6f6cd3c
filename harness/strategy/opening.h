// Opening: the first actions of a run, before its strategy takes over.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <utility>

#include "harness/strategy/flow.h"
#include "harness/strategy/strategy.h"

namespace harness {

// Does nothing in a subject's world, or in one that has had actions before.
class Opening final : public Strategy {
 public:
  enum class Kind : uint8_t {
    // Elects a leader without faults, and sends no command.
    kWarmUp,
    // After that a follower campaigns with an unsynced entry, loses it in a
    // crash, and campaigns for the same term. Its first votes are in flight.
    kRepeatedCampaign,
  };

  // It takes at most a third of `steps`.
  Opening(Kind kind, uint64_t steps, std::unique_ptr<Strategy> strategy,
          Random random)
      : kind_(kind),
        left_(steps / 3),
        strategy_(std::move(strategy)),
        random_(random) {}

  Action Next(const World& world) override;
  void Reseed(Random random) override;

 private:
  // After its action, all flow that is not held runs until the cluster rests.
  struct Step {
    Action action;
    HeldFlow held = {};
  };

  std::optional<Action> NextOwn(const World& world);
  void Plan(const World& world);
  void PlanRepeatedCampaign(const Setup& setup, raft::NodeId leader);

  Kind kind_;
  uint64_t left_;
  std::unique_ptr<Strategy> strategy_;
  Random random_;
  bool has_begun_ = false;
  bool has_elected_ = false;
  std::deque<Step> steps_;
  HeldFlow held_;
};

}  // namespace harness

// Provoked: another strategy, with any fault or call between its actions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "harness/action/named/named_action.h"
#include "harness/strategy/random_walk.h"
#include "harness/strategy/strategy.h"

namespace harness {

// While there is a leader, it inserts the kinds of action that strategies draw
// seldom or never. Those of a backend's table go to the node that has just
// acted, which is the most likely to be in the middle of something.
class Provoked final : public Strategy {
 public:
  // Draws the rate, and a weight for each kind.
  Provoked(const Setup& setup, std::unique_ptr<Strategy> strategy,
           Random random);

  Action Next(const World& world) override;
  void Reseed(Random random) override;

 private:
  std::optional<Action> Insert(const World& world);
  std::optional<Action> DrawNamed(const World& world, const NamedAction& row);

  std::unique_ptr<Strategy> strategy_;
  Random random_;
  uint64_t one_in_;
  RandomWalk walk_;
  // Each row occurs as often as its weight. Null stands for an action of
  // `walk_`.
  std::vector<const NamedAction*> kinds_;
  raft::NodeId last_ = raft::kNone;  // The node that has just acted.
};

}  // namespace harness

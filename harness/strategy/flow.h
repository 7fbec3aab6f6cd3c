// Flow: the work of nodes and the delivery of messages.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "harness/strategy/strategy.h"

namespace harness {

// About so many actions do the work of one action of the core.
inline uint64_t ActionsPerStep(const World& world) {
  return world.can(Capability::kInputQueue) ? 3 : 1;
}

struct HeldFlow {
  raft::NodeId syncs_of = raft::kNone;
  raft::NodeId messages_to = raft::kNone;
};

// Draws a node's work, or the delivery of a link's oldest message. Returns
// nothing if there is none but what is held.
std::optional<Action> DrawFlow(const World& world, Random& random,
                               HeldFlow held = {});

// Puts flow between the actions of a strategy. A threaded node needs several
// actions for each message, so at the core's rate of faults and timeouts it
// would hardly finish an election.
class WithFlow final : public Strategy {
 public:
  // Draws the rate.
  WithFlow(std::unique_ptr<Strategy> strategy, Random random);

  Action Next(const World& world) override;
  void Reseed(Random random) override;

 private:
  std::unique_ptr<Strategy> strategy_;
  Random random_;
  uint64_t own_one_in_;  // While there is flow.
  // The world's count of actions at the last call. If it is unchanged, the
  // caller has discarded that action as slow.
  std::optional<uint64_t> asked_at_;
};

}  // namespace harness

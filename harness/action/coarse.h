// Coarse actions: kRun, and any action with `until_idle`. Each stands for a
// sequence of ordinary actions in a fixed order.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "harness/action/action.h"
#include "harness/world/world.h"

namespace harness {

inline bool IsCoarse(const Action& action) {
  return action.until_idle || action.verb == Verb::kRun;
}

// Runs the nodes of a world in a fixed, fair order.
class FairOrder {
 public:
  // `apply` applies an action to `world`, and returns false to end the run.
  // `allows` selects the work and the deliveries that may happen.
  using Callback = std::function<bool(const Action&)>;
  FairOrder(const World& world, Callback apply, Callback allows)
      : world_(world), apply_(std::move(apply)), allows_(std::move(allows)) {}

  // Returns false if `apply` has ended the run, or the nodes never become idle.
  bool RunUntilIdle() const;
  // Ticks a node once. Slower clocks tick first if `max_skew` requires it.
  // Returns false if `apply` has ended the run.
  bool Tick(raft::NodeId id) const;

 private:
  std::optional<Action> Next() const;

  const World& world_;
  Callback apply_;
  Callback allows_;
};

// Calls `apply` with each part of a coarse action. Only the first part can be a
// no-op.
void ForEachPart(const World& world, const Action& action,
                 const FairOrder::Callback& apply);

}  // namespace harness

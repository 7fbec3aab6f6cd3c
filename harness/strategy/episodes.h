// Episodes: a strategy that repeatedly gives a healthy cluster a few requests,
// injects one aimed fault, partitions the cluster and uses both sides.
//
// A node whose state the fault has damaged shows the damage only if it competes
// with the leader before it is repaired. A random walk rarely waits for that.
//
// In other episodes, successive leaders compete with membership changes, or a
// deposed leader returns with a longer log than its successor.
#pragma once

#include <cstdint>

#include "harness/strategy/node_events.h"
#include "harness/strategy/scenario.h"
#include "harness/world/random.h"
#include "harness/world/world.h"

namespace harness {

class Episodes final : public Scenario {
 public:
  Episodes(const Setup& setup, Random random) : Scenario(setup, random) {}

 private:
  void Plan(const World& world) override;
  bool ShouldFault(const World& world, NodeEvents events) override;
  void AtMark() override;
  void PlanBothSides();
  void PlanContestedChange();
  void PlanLongerOldLog();

  uint64_t seen_ = 0;     // The events of this run, a set of EventBit.
  uint64_t awaited_ = 0;  // The event that triggers the fault, or 0.
  uint64_t skipped_ = 0;  // So many occurrences of the event pass first.
};

}  // namespace harness

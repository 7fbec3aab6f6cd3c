// Novelty: a strategy that takes random steps, and injects faults at the state
// changes that the run has seen least often.
//
// The counts last for one run, so that a seed alone determines the run.
#pragma once

#include <cstdint>
#include <map>

#include "harness/strategy/node_events.h"
#include "harness/strategy/scenario.h"
#include "harness/world/random.h"
#include "harness/world/world.h"

namespace harness {

class Novelty final : public Scenario {
 public:
  Novelty(const Setup& setup, Random random);

 private:
  void Plan(const World& world) override;
  bool ShouldFault(const World& world, NodeEvents events) override;

  uint64_t fault_one_in_;                // At an abstract state that is new.
  std::map<uint64_t, uint64_t> visits_;  // By abstract state.
};

}  // namespace harness

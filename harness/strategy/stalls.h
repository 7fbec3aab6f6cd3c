// Stalls: episodes for drive=node. Each one pauses a node or stalls one of its
// threads, and keeps clients and peers busy until that ends.
//
// Queues overflow, leases expire and snapshots overtake each other only during
// a long stall under load. A random walk rarely keeps up both.
#pragma once

#include <cstdint>

#include "harness/strategy/node_events.h"
#include "harness/strategy/scenario.h"
#include "harness/world/random.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"
#include "raft/types.h"

namespace harness {

class Stalls : public Scenario {
 public:
  Stalls(const Setup& setup, Random random) : Scenario(setup, random) {}

 protected:
  void Plan(const World& world) override;
  // Heals the cluster and lets it elect a leader.
  void PlanRecovery();
  void PlanIsolation(raft::NodeId node);

 private:
  bool ShouldFault(const World& /*world*/, NodeEvents /*events*/) override {
    return false;
  }
  void PlanStall(const World& world);
  void PlanLoad(raft::NodeId stalled, uint64_t ticks);

  bool healed_ = false;  // The last plan only restored the cluster.
};

}  // namespace harness

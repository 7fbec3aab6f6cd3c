// MemberEnvironment: draws the Environment of one member's state machines.
#pragma once

#include <cstdint>

#include "harness/backends/node/run_state.h"
#include "harness/backends/node/tested_machine.h"

namespace harness::node_sim {

// It depends on the run's seed and on the order of the members' first starts.
class MemberEnvironment {
 public:
  // `run` outlives it.
  explicit MemberEnvironment(RunState& run) : run_(run) {}

  // The member starts or restarts. Returns true if that upgrades it.
  bool Start();
  const Environment& get() const { return environment_; }
  // For a copy of the member's disk. It leaves the member's clock alone.
  Environment Copy() const;

 private:
  void Choose();

  RunState& run_;
  Environment environment_;
  uint64_t starts_ = 0;
  uint64_t previous_starts_ = 0;  // So many run the previous release.
};

}  // namespace harness::node_sim

// DrawSetup: clusters as different as campaigns want them.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "harness/world/random.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness {

// Draws each field from its row, except those that `chosen` sets as
// `name=value`. What was drawn gives way to them, so that the setup is inside
// the fault model unless they leave it. kBadConfig if they contradict each other.
raft::Result<Setup> DrawSetup(uint64_t seed,
                              std::span<const std::string> chosen);

inline raft::Result<Setup> DrawSetup(Random& random,
                                     std::span<const std::string> chosen) {
  return DrawSetup(random.Next(), chosen);
}
inline Setup DrawSetup(Random& random) { return *DrawSetup(random, {}); }

// The option of the kSettle after the last step of the run with this seed: all
// is healed, only as many nodes as are needed come back, or faults last, a
// third of the seeds each. `random` is drawn from for the faults; nodes are
// deaf more often where that is fair (harness/action/liveness/core.h).
uint64_t DrawSettling(uint64_t seed, const Setup& setup, Random& random);

// The same for any backend. Without Capability::kValues, a quarter of the
// phases are quiet, and the seed does not decide, because a campaign gives the
// node every 16th. Where a sick leader yields, a third of the phases have a
// sick disk.
uint64_t DrawSettling(uint64_t seed, const World& world, Random& random);

}  // namespace harness

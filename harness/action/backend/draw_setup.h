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

// Draws a setup that the fault atlas covers: whatever happens in it, a
// violation is a bug. 1 to 5 voters, learners, spares, all drives, features
// on for all nodes, for none, or mixed, and now and then tight limits.
Setup DrawSetup(Random& random);

// With fewer options and disks. Stored fuzz inputs of the node and the golden
// fingerprints depend on each of its draws.
Setup DrawPlainSetup(Random& random);

// The same with fields that somebody chose, as `name=value`. What was drawn
// gives way to them where it does not go with them. kBadConfig if they do not
// go together.
raft::Result<Setup> DrawSetup(Random& random,
                              std::span<const std::string> chosen);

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

// Draws the delays of threads, for a subject with Capability::kDelays.
#pragma once

#include <array>
#include <cstdint>

#include "harness/action/action.h"
#include "harness/world/random.h"
#include "harness/world/world.h"

namespace harness {

// Gives some of a search's actions a delay. It takes no number from the
// search's generator, so a seed gives the same first actions with and without
// delays.
inline void DrawDelay(const World& world, Action& action) {
  if (!world.can(Capability::kDelays)) return;
  switch (action.verb) {
    case Verb::kDeliver:
    case Verb::kTick:
    case Verb::kTimeout:
    case Verb::kBeat:
    case Verb::kPropose:
    case Verb::kRetry:
    case Verb::kRead:
      break;
    default:
      return;
  }
  // Each run has its own rate. An action takes only a few mutexes, and a delay
  // before the first is only a late input.
  constexpr auto kPercents = std::to_array<uint64_t>({0, 5, 20, 50});
  constexpr auto kLocks = std::to_array<uint8_t>({1, 2, 2, 2, 3, 3, 4, 6});
  const uint64_t seed = world.setup().jitter_seed;
  const uint64_t percent = kPercents[Random(seed).Below(kPercents.size())];
  Random random(Random(seed + world.record.actions + 1).Next());
  if (random.Below(100) < percent)
    action.delay = kLocks[random.Below(kLocks.size())];
}

}  // namespace harness

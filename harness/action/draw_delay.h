// Draws the delays of threads, for a subject with Capability::kDelays or
// kSlowApply.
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
  const bool delays = world.can(Capability::kDelays);
  const bool holds = world.can(Capability::kSlowApply);
  if (!delays && !holds) return;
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
  Random of_run(seed);
  const uint64_t percent = kPercents[of_run.Below(kPercents.size())];
  Random random(Random(seed + world.record.actions + 1).Next());
  if (random.Below(100) < percent && delays)
    action.delay = kLocks[random.Below(kLocks.size())];
  // A hold outlasts its action, so holds are rarer.
  constexpr auto kHoldPercents = std::to_array<uint64_t>({0, 0, 3, 15});
  constexpr auto kInputs = std::to_array<uint8_t>({2, 4, 8, 16});
  if (holds &&
      random.Below(100) < kHoldPercents[of_run.Below(kHoldPercents.size())])
    action.hold = kInputs[random.Below(kInputs.size())];
}

}  // namespace harness

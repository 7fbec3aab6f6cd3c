// Mutations of schedules that keep a deep prefix and change what follows.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/fuzz/space.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/world/random.h"

namespace harness {

// Returns the first `steps` steps of `schedule`, or all if it has fewer.
Schedule Prefix(Schedule schedule, uint64_t steps);

// Returns a schedule with a liveness seed: a prefix of `parent` and a new
// segment, a variation of its settings with its last weights, or a fresh draw.
// REQUIRES: the space can draw clusters.
Schedule Mutate(const std::optional<Schedule>& parent,
                const ScheduleSpace& space, Random& random);

}  // namespace harness

#include "harness/fuzz/mutator.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "harness/strategy/bytes.h"

namespace harness {
namespace {

// With these two the text of a schedule stays below kScheduleMost.
constexpr size_t kSegmentsMax = 8;
constexpr uint64_t kRecordsMax = 200;

constexpr uint64_t kTailStepsMin = 300;

Schedule Continue(const Schedule& parent, Segment tail, Random& random) {
  const bool is_explicit = !parent.segments.front().records.empty() &&
                           parent.segments.front().steps > kRecordsMax;
  const uint64_t most =
      std::min(parent.Steps(), is_explicit ? kRecordsMax : kPlannedSteps);
  Schedule child =
      Prefix({parent.cluster, parent.segments}, random.Below(most + 1));
  child.segments.resize(std::min(child.segments.size(), kSegmentsMax - 1));
  tail.steps = kTailStepsMin + random.Below(kPlannedSteps - kTailStepsMin);
  child.segments.push_back(std::move(tail));
  return child;
}

}  // namespace

Schedule Prefix(Schedule schedule, uint64_t steps) {
  for (Segment& segment : schedule.segments) {
    segment.steps = std::min(segment.steps, steps);
    segment.records = segment.records.substr(0, segment.steps * kRecordSize);
    steps -= segment.steps;
  }
  std::erase_if(schedule.segments,
                [](const Segment& segment) { return segment.steps == 0; });
  return schedule;
}

Schedule Mutate(const std::optional<Schedule>& parent,
                const ScheduleSpace& space, Random& random) {
  Schedule child = {space.DrawCluster(random).value()};
  Segment segment = space.DrawSegment(random);
  segment.steps = kPlannedSteps;
  const uint64_t kind = random.Below(3);
  if (!parent || parent->Steps() == 0 || kind == 0) {
    child.segments = {std::move(segment)};
  } else if (kind == 1) {
    child = Continue(*parent, std::move(segment), random);
  } else {
    ClusterSettings varied = Vary(parent->cluster, child.cluster, random);
    if (space.Contains(varied)) child.cluster = std::move(varied);
    segment.strategy = parent->segments.back().strategy;
    segment.weights = parent->segments.back().weights;
    child.segments = {std::move(segment)};
  }
  child.liveness_seed = random.Below(UINT32_MAX);
  return child;
}

}  // namespace harness

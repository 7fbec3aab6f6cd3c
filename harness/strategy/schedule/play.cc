#include <algorithm>
#include <exception>
#include <memory>
#include <string_view>

#include "harness/action/backend/draw_setup.h"
#include "harness/action/draw_delay.h"
#include "harness/action/look_at.h"
#include "harness/strategy/bytes.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/trace/end_of_run.h"
#include "harness/world/random.h"

namespace harness {
namespace {

class RecordWalk final : public Strategy {
 public:
  // `segment` must outlive this.
  explicit RecordWalk(const Segment& segment)
      : mix_(static_cast<Mix>(segment.weights % kMixes)),
        records_(segment.records),
        rest_(mix_, Random(segment.seed)) {}

  Action Next(const World& world) override {
    if (records_.size() < kRecordSize) return rest_.Next(world);
    RecordBytes record;
    std::copy_n(records_.begin(), kRecordSize, record.begin());
    records_.remove_prefix(kRecordSize);
    return Decode(record, world, mix_);
  }

 private:
  Mix mix_;
  std::string_view records_;
  ByteWalk rest_;
};

std::unique_ptr<Strategy> StrategyOf(const Segment& segment,
                                     const Setup& setup) {
  if (segment.strategy == nullptr) return std::make_unique<RecordWalk>(segment);
  auto strategy =
      segment.strategy->make(setup, kPlannedSteps, Random(segment.weights));
  strategy->Reseed(Random(segment.seed));
  return strategy;
}

std::optional<uint64_t> LivenessOption(const Schedule& schedule,
                                       const World& world) {
  if (schedule.liveness_option || !schedule.liveness_seed) {
    return schedule.liveness_option;
  }
  Random random(*schedule.liveness_seed);
  return DrawSettling(*schedule.liveness_seed, world, random);
}

}  // namespace

void Play(const Schedule& schedule, World& world, Applier& applier,
          Trace& trace, const ActionWatcher& watch) {
  world.wants_notes = false;
  trace.setup = schedule.cluster.setup;
  trace.strategy = "bytes";
  trace.actions.reserve(schedule.Steps() + 1);
  const auto passes = [&](Action action) {
    HostOf(world).Fit(world, action);
    DrawDelay(world, action);
    trace.actions.push_back(action);
    trace.violation = applier.Apply(world, action);
    if (watch && !trace.violation) watch(action, world);
    return !trace.violation;
  };
  try {
    for (const Segment& segment : schedule.segments) {
      const auto strategy = StrategyOf(segment, trace.setup);
      for (uint64_t step = 0; step < segment.steps && !world.filter.ended();
           ++step) {
        if (applier.interrupted != nullptr && *applier.interrupted &&
            !world.crash)
          return;
        if (!passes(strategy->Next(world))) return;
      }
    }
    const std::optional<uint64_t> option = LivenessOption(schedule, world);
    if (!option || passes({.verb = Verb::kSettle, .option = *option})) {
      trace.violation = CheckEndOfRun(world);
    }
  } catch (const std::exception& thrown) {
    trace.violation =
        world.filter.Pass(ThrownBetween(world, thrown.what(), "the schedule"));
  }
}

Trace ActionsOf(const Schedule& schedule) {
  World world(schedule.cluster.setup);
  Applier applier;
  Trace trace;
  Play(schedule, world, applier, trace);
  trace.violation.reset();
  return trace;
}

}  // namespace harness

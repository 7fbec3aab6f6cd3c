#include "harness/property/schedule_property.h"

#include <rapidcheck.h>
#include <rapidcheck/detail/TestListenerAdapter.h>

#include <sstream>
#include <utility>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/crash/interrupts.h"
#include "harness/trace/replay.h"
#include "harness/world/random.h"
#include "harness/world/setup.h"

namespace harness {
namespace {

constexpr uint64_t kSegmentsMax = 3;
constexpr uint64_t kShrinkRunsMax = 300;

// A smaller seed is no simpler.
rc::Gen<uint64_t> AnySeed() {
  return rc::gen::noShrink(rc::gen::arbitrary<uint64_t>());
}

rc::Seq<ClusterSettings> PlainerClusters(const ScheduleSpace& space,
                                         const ClusterSettings& cluster) {
  std::vector<ClusterSettings> plainer;
  const Setup standard = space.backend().DefaultCluster().setup;
  for (const SetupField& field : SetupFields()) {
    if (cluster.setup.*field.member == standard.*field.member) continue;
    plainer.push_back(cluster);
    plainer.back().setup.*field.member = standard.*field.member;
    if (!space.Contains(plainer.back())) plainer.pop_back();
  }
  return rc::seq::fromContainer(std::move(plainer));
}

rc::Gen<ClusterSettings> AnyCluster(const ScheduleSpace& space) {
  const auto draw = [&space](uint64_t seed) {
    Random random(seed);
    return space.DrawCluster(random).value();
  };
  return rc::gen::shrink(rc::gen::map(AnySeed(), draw),
                         [&space](const ClusterSettings& cluster) {
                           return PlainerClusters(space, cluster);
                         });
}

// A segment shrinks to its prefixes, the empty one first.
rc::Gen<std::vector<Segment>> AnySegments(const ScheduleSpace& space) {
  const auto draw = [&space](uint64_t seed, uint64_t steps) {
    Random random(seed);
    Segment segment = space.DrawSegment(random);
    segment.steps = steps;
    return segment;
  };
  return rc::gen::mapcat(
      rc::gen::noShrink(rc::gen::inRange<uint64_t>(1, kSegmentsMax + 1)),
      [draw, steps = DefaultSteps(space.backend())](uint64_t count) {
        return rc::gen::container<std::vector<Segment>>(
            count,
            rc::gen::apply(draw, AnySeed(),
                           rc::gen::inRange<uint64_t>(0, 2 * steps / count)));
      });
}

// Every case has the full size: short runs find little.
rc::Gen<Schedule> AnySchedule(const ScheduleSpace& space) {
  const auto make = [](std::vector<Segment> segments, ClusterSettings cluster,
                       uint64_t seed) {
    std::erase_if(segments, [](const Segment& one) { return one.steps == 0; });
    return Schedule{.cluster = std::move(cluster),
                    .segments = std::move(segments),
                    .liveness_seed = seed};
  };
  return rc::gen::resize(
      rc::kNominalSize,
      rc::gen::apply(make, AnySegments(space), AnyCluster(space), AnySeed()));
}

// Runs one generated schedule, and then the candidates of its shrinking.
class Case {
 public:
  Case(ScheduleSpace& space, const std::function<bool()>& has_time)
      : space_(space), has_time_(has_time) {
    applier_.interrupted = &stop_requested;
  }

  bool Holds(const Schedule& schedule) {
    if (!result_ || runs_++ > kShrinkRunsMax) return true;
    std::optional<Counterexample>& last = result_->counterexample;
    // Each further hang would take the whole reply timeout.
    if (last && (!has_time_() || last->violation.invariant == "no_hang"))
      return true;
    raft::Result<Played> played = space_.Run(
        schedule, applier_, nullptr, runs_ == 1 ? &result_->coverage : nullptr);
    if (!played) {
      // A subject may be unable to run a variant of the failing cluster.
      space_.backend().ClearError();
      if (!last) result_ = std::unexpected(played.error());
      return true;
    }
    const auto violation = played->trace.violation;
    if (runs_ == 1) {
      result_->coverage.skipped_liveness =
          !violation && !stop_requested &&
          played->record.milestones.Count(invariants::Milestone::kSettled) == 0;
    }
    if (!violation) {
      passed_ = std::move(played->trace);
      return true;
    }
    if (last && SignatureOf(last->violation) != SignatureOf(*violation)) {
      return true;
    }
    last = {schedule, std::move(played->trace), *violation,
            last ? last->generated_steps : schedule.Steps()};
    return false;
  }

  raft::Result<CaseResult>& result() { return result_; }
  std::optional<Trace>& passed() { return passed_; }

 private:
  ScheduleSpace& space_;
  const std::function<bool()>& has_time_;
  Applier applier_;
  uint64_t runs_ = 0;
  std::optional<Trace> passed_;
  raft::Result<CaseResult> result_;
};

}  // namespace

raft::Result<CaseResult> CheckCase(ScheduleSpace& space, uint64_t seed,
                                   bool checks_determinism,
                                   const std::function<bool()>& has_time) {
  Case one(space, has_time);
  rc::detail::TestParams params;
  params.seed = seed;
  params.maxSuccess = 1;
  rc::detail::TestListenerAdapter silent;
  const rc::detail::TestResult verdict = rc::detail::checkTestable(
      [&] { return one.Holds(*AnySchedule(space)); },
      rc::detail::TestMetadata(), params, silent,
      std::unordered_map<std::string, rc::detail::Reproduce>());
  raft::Result<CaseResult> result = std::move(one.result());
  if (!result) return result;
  if (auto& found = result->counterexample) {
    Repeat(found->trace, SignatureOf(found->violation));
  } else if (auto& passed = one.passed(); passed && checks_determinism &&
                                          !stop_requested &&
                                          !space.backend().hung()) {
    result->nondeterminism = Repeat(*passed, "").nondeterminism;
  } else if (!verdict.is<rc::detail::SuccessResult>()) {
    std::ostringstream why;  // RapidCheck has caught an exception.
    rc::detail::printResultMessage(verdict, why);
    return raft::Fail(raft::ErrorCode::kBadConfig, why.str());
  }
  return result;
}

}  // namespace harness

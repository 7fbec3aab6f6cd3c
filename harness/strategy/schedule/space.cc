#include "harness/strategy/schedule/space.h"

#include "harness/action/crash/isolation.h"
#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/run_in_progress.h"

namespace harness {
namespace {

// A schedule's text cannot hold every input, and a strategy is a pointer.
IsolatedRun PlayInChild(const Schedule& schedule, bool audits) {
  std::vector<
      std::tuple<std::string, uint64_t, uint64_t, uint64_t, std::string>>
      rows;
  rows.reserve(schedule.segments.size());
  for (const auto& [strategy, weights, seed, steps, records] :
       schedule.segments) {
    rows.emplace_back(strategy != nullptr ? strategy->name : "", weights, seed,
                      steps, records);
  }
  const auto play = [](World& world, const auto& segments, auto liveness_option,
                       auto liveness_seed, bool with_audits) {
    Schedule copy = {{world.setup(), {}}, {}, liveness_option, liveness_seed};
    for (const auto& [name, weights, seed, steps, records] : segments)
      copy.segments.push_back(
          {FindStrategy(name), weights, seed, steps, records});
    Applier applier;
    applier.audits = with_audits;
    Trace trace;
    Play(copy, world, applier, trace);
  };
  return IsolatedRun(play, rows, schedule.liveness_option,
                     schedule.liveness_seed, audits);
}

}  // namespace

Cluster ScheduleSpace::WithBase(const ClusterSettings& settings) const {
  Cluster cluster = {settings.setup, base_};
  cluster.settings.name = backend_->info().name;
  cluster.settings.options = settings.options;
  return cluster;
}

raft::Result<ClusterSettings> ScheduleSpace::DrawCluster(Random& random) const {
  const raft::Result<Cluster> drawn = backend_->Draw(base_, pinned_, random);
  if (!drawn) return std::unexpected(drawn.error());
  return ClusterSettings{drawn->setup, drawn->settings.options};
}

Segment ScheduleSpace::DrawSegment(Random& random) const {
  Segment segment = {
      .strategy = &DrawRunStrategy(backend_->can(Capability::kValues), random)};
  segment.weights = random.Below(UINT32_MAX);
  segment.seed = random.Below(UINT32_MAX);
  return segment;
}

bool ScheduleSpace::Contains(const ClusterSettings& settings) const {
  Cluster cluster = WithBase(settings);
  Cluster fixed = cluster;
  for (const std::string& assignment : pinned_) {
    if (!backend_->Set(assignment, fixed)) return false;
  }
  return backend_->Normalize(cluster) && backend_->Normalize(fixed) &&
         InsideAtlas(cluster.setup) && fixed == cluster;
}

raft::Result<Played> ScheduleSpace::Run(const Schedule& schedule,
                                        Applier& applier,
                                        const ActionWatcher& watch,
                                        RunCoverage* coverage) {
  const Cluster cluster = WithBase(schedule.cluster);
  trace_ = {};
  trace_.actions = std::exchange(spare_actions_, {});
  trace_.actions.clear();
  SetCluster(trace_, cluster);
  trace_.backend = backend_;
  const World* started = nullptr;
  const RunInProgress running([&] {
    Trace so_far = trace_;
    if (so_far.subject && started != nullptr)
      so_far.subject->inputs = InputsOf(*started);
    return so_far;
  });
  Played played;
  {
    World world = StartIsolated(*backend_, cluster, [&] {
      return PlayInChild(schedule, applier.audits);
    });
    started = &world;
    Play(schedule, world, applier, trace_, watch);
    if (trace_.violation) trace_ = running.trace();
    started = nullptr;
    if (coverage != nullptr) *coverage = CoverageOf(world);
    if (const ReturnedResults* const results = ResultsOf(world))
      played.sizes = results->counts.largest;
    played.record = std::move(world.record);
    played.crashed = world.crash != nullptr;
  }
  if (const auto& error = backend_->error()) return std::unexpected(*error);
  played.trace = std::move(trace_);
  return played;
}

}  // namespace harness

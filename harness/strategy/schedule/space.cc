#include "harness/strategy/schedule/space.h"

#include "harness/action/crash/isolation.h"
#include "harness/action/host.h"
#include "harness/strategy/strategies.h"

namespace harness {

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
  Segment segment = {.strategy = &DrawSubjectStrategy(random)};
  segment.weights = random.Below(UINT32_MAX);
  segment.seed = random.Below(UINT32_MAX);
  if (backend_->can(Capability::kValues) && random.Below(2) == 0) {
    segment.strategy = &DrawStrategy(random);
  }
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
                                        const ActionWatcher& watch) {
  const Cluster cluster = WithBase(schedule.cluster);
  trace_ = {};
  trace_.actions = std::exchange(spare_actions_, {});
  trace_.actions.clear();
  SetCluster(trace_, cluster);
  trace_.backend = backend_;
  World world = StartIsolated(*backend_, cluster, [&](World& own) {
    Play(schedule, own, applier, trace_);
  });
  world_ = &world;
  Play(schedule, world, applier, trace_, watch);
  Trace trace = trace_.violation ? UnfinishedTrace() : std::move(trace_);
  world_ = nullptr;
  if (const auto& error = backend_->error()) return std::unexpected(*error);
  return Played{std::move(trace), std::move(world.record),
                world.crash != nullptr};
}

Trace ScheduleSpace::UnfinishedTrace() const {
  Trace trace = trace_;
  if (trace.subject && world_ != nullptr) {
    trace.subject->inputs = HostOf(*world_).Inputs();
  }
  return trace;
}

}  // namespace harness

#include "harness/node_sim/node_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "harness/backends/node/node_session.h"
#include "harness/backends/subject/rules.h"
#include "harness/strategy/byte_setup.h"

namespace harness::node_sim {
namespace {

subject::Cluster SubjectCluster(const ClusterSettings& settings) {
  subject::Cluster cluster = {settings.setup, {}};
  cluster.settings.options = settings.options;
  return cluster;
}

class NodeSpace final : public ScheduleSpace {
 public:
  NodeSpace(std::shared_ptr<subject::Session> session, FuzzFlags flags)
      : session_(std::move(session)), flags_(std::move(flags)) {}

  raft::Result<ClusterSettings> DrawCluster(Random& random) const override {
    if (flags_.only_set) {
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        "--only-set works only for the core");
    }
    const auto drawn = subject::DrawCluster(*session_, {}, flags_.set, random);
    if (!drawn) return std::unexpected(drawn.error());
    return ClusterSettings{drawn->setup, drawn->settings.options};
  }

  bool Contains(const ClusterSettings& settings) const override {
    const subject::Hello& hello = session_->hello();
    subject::Cluster cluster = SubjectCluster(settings);
    subject::Cluster fixed = cluster;
    for (const std::string& assignment : flags_.set) {
      if (!subject::Set(hello, assignment, fixed)) return false;
    }
    return CheckCluster(hello, cluster) && CheckCluster(hello, fixed) &&
           InsideAtlas(cluster.setup) && fixed.setup == cluster.setup &&
           fixed.settings == cluster.settings;
  }

  std::optional<Schedule> Decode(std::string_view bytes) const override {
    uint64_t seed = 0;
    for (const char byte : bytes.substr(0, sizeof(seed))) {
      seed = seed << 8U | static_cast<uint8_t>(byte);
    }
    bytes.remove_prefix(std::min(bytes.size(), sizeof(seed)));
    Random random(seed);
    const auto drawn = DrawUncombinedCluster(session_->hello(), random);
    const ClusterSettings cluster = {drawn.setup, drawn.settings.options};
    if (!Contains(cluster)) return std::nullopt;
    return Schedule{.cluster = cluster,
                    .segments = {ExplicitSegment(random.Below(kMixes), bytes)},
                    .liveness_option = 0};
  }

  raft::Result<Played> Run(const Schedule& schedule, Applier& applier,
                           const ActionWatcher& watch) override {
    subject::Cluster cluster = SubjectCluster(schedule.cluster);
    cluster.settings.name = session_->hello().name;
    World world = session_->Make(cluster.setup, cluster.settings);
    Trace trace = Play(schedule, world, applier, watch);
    if (const auto& error = session_->error()) return std::unexpected(*error);
    if (trace.violation) cluster.settings.inputs = session_->Inputs();
    trace.subject = std::move(cluster.settings);
    trace.factory = session_;
    return Played{std::move(trace), std::move(world.record)};
  }

 private:
  std::shared_ptr<subject::Session> session_;
  FuzzFlags flags_;
};

}  // namespace

std::unique_ptr<ScheduleSpace> MakeNodeSpace(std::vector<Workload> workloads,
                                             FuzzFlags flags) {
  auto session = OpenNodeSession(std::move(workloads));
  if (!session) {
    fmt::print(stderr, "cannot simulate: {}\n", session.error().Text());
    std::abort();
  }
  return std::make_unique<NodeSpace>(*std::move(session), std::move(flags));
}

}  // namespace harness::node_sim
